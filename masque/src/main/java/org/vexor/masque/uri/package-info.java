/// The URI templates of proxies (the subset of RFC 6570 that RFC 9298 §2 allows), and the tunnel
/// targets that they encode.
///
/// A client expands a [UriTemplate] with a [UdpTarget] to get a request path. A proxy matches that
/// path against the template, and percent-decodes the variables exactly once. Invalid templates and
/// ambiguous targets are rejected. All types are immutable, and none resolves host names.
@NullMarked
package org.vexor.masque.uri;

import org.jspecify.annotations.NullMarked;
