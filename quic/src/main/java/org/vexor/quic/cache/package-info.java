/// A cache of client connections; start with [ConnectionCache], which is thread-safe.
///
/// An entry is connecting, open or backing off. A lost connection is reopened with exponential
/// backoff and jitter while its entry is in use. Unused entries are closed, as is the least
/// recently used one when the cache is full.
///
/// A target has at most one connection and one attempt, apart from the handover to a better route.
/// Every state change is counted and reported. The clock and the random generator are injected.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.quic.cache;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
