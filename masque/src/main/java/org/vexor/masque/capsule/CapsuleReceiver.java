package org.vexor.masque.capsule;

import io.netty.buffer.ByteBuf;

/// Receives the capsules that a [CapsuleParser] decodes.
public interface CapsuleReceiver {
  /// Whether to deliver a capsule's value. Unknown types must be skipped (RFC 9297 §3.2).
  ///
  /// @param lengthBytes the value's length; a value above the parser's limit is always skipped
  boolean wants(long type, long lengthBytes);

  /// Called with a complete value.
  ///
  /// @param value valid only during the call
  /// @return false if it is malformed, which stops the parser
  boolean capsule(long type, ByteBuf value);

  /// Called for a capsule that is skipped.
  ///
  /// @param tooLong true if [#wants] returned true but the value exceeds the parser's limit
  default void skipped(long type, long lengthBytes, boolean tooLong) {}
}
