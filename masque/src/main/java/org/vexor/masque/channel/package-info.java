/// Operations on Netty's TCP channels that the client and the proxy share: their event loop
/// ([SharedIoHandler]), half-close ([HalfClosedSocket]), resets, keepalive and TLS errors.
@NullMarked
package org.vexor.masque.channel;

import org.jspecify.annotations.NullMarked;
