/// Connections ("links") to a proxy. Start with [LinkRace], which runs on one thread and races
/// [Http3Dialer] against [TcpDialer]. The first usable link wins. A link with a more preferred HTTP
/// version is also reported if it is established later.
///
/// A link is usable once the proxy's SETTINGS offer Extended CONNECT or, for HTTP/1.1, after the
/// TLS handshake. Every attempt has a timeout, and links that are not needed are closed.
@NullMarked
package org.vexor.masque.link;

import org.jspecify.annotations.NullMarked;
