/// Solana's basic encodings: little-endian integers, ShortVec, varints, and bincode lengths and
/// options.
///
/// [WireReader] and [WireWriter] never access bytes outside their range, and never throw on
/// malformed input. They record the first [WireFailure], which the caller checks once at the end.
/// Neither is thread-safe.
@NullMarked
package org.vexor.solana.codec;

import org.jspecify.annotations.NullMarked;
