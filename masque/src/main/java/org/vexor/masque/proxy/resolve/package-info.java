/// DNS resolution of target names, which precedes the response to a request (RFC 9298 §3.1). Start
/// with [SystemResolver].
///
/// Lookups have a timeout and a concurrency limit, and never run on an event loop.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.masque.proxy.resolve;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
