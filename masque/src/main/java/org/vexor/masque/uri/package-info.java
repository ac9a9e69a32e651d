/// The URI templates of proxies (the subset of RFC 6570 that RFC 9298 §2 allows), and the targets
/// in them.
///
/// A client expands a [UriTemplate] for a [UdpTarget], and a proxy matches the path and decodes it
/// once. Invalid templates and ambiguous targets are rejected. All types are immutable, and no name
/// is resolved here.
@NullMarked
@API(status = API.Status.STABLE)
package org.vexor.masque.uri;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
