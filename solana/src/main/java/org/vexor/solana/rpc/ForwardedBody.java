package org.vexor.solana.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.http.Futures;
import org.vexor.solana.http.Response;

/// The body of an [RpcResponse.Streamed]. Either read it, which blocks and removes the content
/// coding, or pass on its [#response]. Not thread-safe.
public final class ForwardedBody extends InputStream {
  private final Response response;
  private @Nullable InputStream content;

  ForwardedBody(Response response) {
    this.response = response;
  }

  /// The response as it was received.
  public Response response() {
    return response;
  }

  /// Whether the body of [#response] is compressed with gzip.
  public boolean isCompressed() {
    return ResponseBody.isCompressed(response);
  }

  @Override
  public int read() throws IOException {
    return content().read();
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    return content().read(target, offset, length);
  }

  private InputStream content() throws IOException {
    if (content == null) {
      content =
          isCompressed()
              ? new GZIPInputStream(new Parts(), ResponseBody.GZIP_BUFFER_BYTES)
              : new Parts();
    }
    return content;
  }

  private final class Parts extends InputStream {
    private ByteArrayInputStream part = new ByteArrayInputStream(response.start());

    @Override
    public int read() throws IOException {
      return currentPart().read();
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      return length == 0 ? 0 : currentPart().read(target, offset, length);
    }

    private InputStream currentPart() throws IOException {
      if (part.available() == 0 && response.rest().isPresent()) {
        try {
          var next = response.rest().get().next().thenApply(ForwardedBody::copyAndRelease);
          part = new ByteArrayInputStream(Futures.await(next));
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
          response.close();
          throw new InterruptedIOException("interrupted");
        }
      }
      return part;
    }
  }

  private static byte[] copyAndRelease(ByteBuf buffer) {
    byte[] bytes = ByteBufUtil.getBytes(buffer);
    buffer.release();
    return bytes;
  }

  /// Closes the connection unless the body is complete.
  @Override
  public void close() throws IOException {
    response.close();
    if (content != null) {
      content.close();
    }
  }
}
