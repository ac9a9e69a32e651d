package org.vexor.solana.http;

import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;

/// An HTTP body that is read without blocking.
public interface BodySource extends AutoCloseable {
  /// Returns the next part, which the caller releases; an empty one at the end of the body. Call it
  /// only after the previous result has completed.
  CompletableFuture<ByteBuf> next();

  /// Discards the unread parts.
  @Override
  void close();
}
