/// The Capsule Protocol: typed, length-prefixed messages on a request stream (RFC 9297 §3),
/// independent of the HTTP version.
///
/// Start with [CapsuleParser]. It never throws on input, skips unwanted and oversized capsules
/// without buffering them, and buffers at most one value. A parser belongs to one thread.
@NullMarked
package org.vexor.masque.capsule;

import org.jspecify.annotations.NullMarked;
