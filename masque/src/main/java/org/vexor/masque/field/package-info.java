/// The header fields of MASQUE: [CapsuleProtocol] (RFC 9297 §3.4), [ProxyStatus] (RFC 9209), and
/// the subset of Structured Fields (RFC 9651) that they need.
///
/// A malformed field counts as absent, and no parser throws. All types are immutable or stateless.
@NullMarked
package org.vexor.masque.field;

import org.jspecify.annotations.NullMarked;
