package org.vexor.serve.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import org.vexor.solana.http.BodySource;
import org.vexor.solana.http.Futures;

/// Reads a body from a stream that may block.
record StreamSource(InputStream stream) implements BodySource {
  private static final System.Logger LOG = System.getLogger(StreamSource.class.getName());

  /// Each part costs a thread, and each streaming connection holds one part.
  private static final int PART_BYTES = 128 << 10;

  @Override
  public CompletableFuture<ByteBuf> next() {
    return Futures.onVirtualThread(
        () -> {
          byte[] part = new byte[PART_BYTES];
          return Unpooled.wrappedBuffer(part, 0, stream.readNBytes(part, 0, PART_BYTES));
        });
  }

  @Override
  public void close() {
    try {
      stream.close();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "cannot close the body of a response", e);
    }
  }
}
