package org.vexor.solana.codec;

import org.apiguardian.api.API;

/// The reason why a [WireReader] or [WireWriter] failed.
@API(status = API.Status.STABLE)
public enum WireFailure {
  /// Nothing failed.
  NONE,
  /// The value lies beyond the end of the wrapped range.
  PAST_END,
  /// A ShortVec length or a varint is not in its shortest form, which would let one value have two
  /// encodings.
  NOT_CANONICAL,
  /// A ShortVec length or a varint does not fit its type.
  TOO_LARGE,
  /// A length prefix exceeds the caller's limit or the remaining bytes.
  LENGTH_BEYOND_BOUND,
  /// An option tag is neither 0 nor 1.
  BAD_OPTION_TAG,
  /// Bytes remain after a value that must end its range.
  TRAILING_BYTES,
  /// Rejected by the caller through [WireReader#fail].
  REJECTED
}
