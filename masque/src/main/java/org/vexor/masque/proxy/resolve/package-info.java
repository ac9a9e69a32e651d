/// DNS resolution of target names, which precedes the response to a request (RFC 9298 §3.1). Start
/// with [SystemResolver].
///
/// Lookups have a timeout and a concurrency limit, and never run on an event loop.
@NullMarked
package org.vexor.masque.proxy.resolve;

import org.jspecify.annotations.NullMarked;
