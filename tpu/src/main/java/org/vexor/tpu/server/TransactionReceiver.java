package org.vexor.tpu.server;

import java.nio.ByteBuffer;

/// Receives the transactions of a TPU server. It is called on the server's event loops,
/// concurrently if there are several, and must not block.
@FunctionalInterface
public interface TransactionReceiver {
  /// Called with the contents of one stream, which are not parsed or verified.
  ///
  /// @param transaction at least one byte, valid only during the call
  void received(ByteBuffer transaction, TransactionOrigin origin);
}
