package org.vexor.masque.capsule;

import io.netty.buffer.ByteBuf;

/// Receives the capsules that a [CapsuleParser] decodes.
public interface CapsuleReceiver {
  /// Returns whether the parser should deliver a capsule's value rather than skip it. Capsules of
  /// unknown types must be skipped (RFC 9297 §3.2).
  ///
  /// @param lengthBytes the value's length; a value above the parser's limit is always skipped
  boolean wants(long type, long lengthBytes);

  /// Called with a capsule's complete value.
  ///
  /// @param value the value, which is valid only during the call
  /// @return false if the value is malformed, which stops the parser
  boolean capsule(long type, ByteBuf value);

  /// Called for a capsule that is skipped.
  ///
  /// @param tooLong true if [#wants] returned true but the value exceeds the parser's limit
  default void skipped(long type, long lengthBytes, boolean tooLong) {}
}
