package org.vexor.masque.http;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/// Records the response to a forwarded HTTP request.
public final class RecordedResponse implements ResponseHandler, StreamListener {
  public final CompletableFuture<ResponseHead> head = new CompletableFuture<>();

  /// Completes with the body if the stream ends cleanly, and otherwise with `aborted CODE` or
  /// `closed`.
  public final CompletableFuture<String> body = new CompletableFuture<>();

  private final StringBuilder bodyBuilder = new StringBuilder();

  @Override
  public StreamListener response(RequestStream stream, ResponseHead response) {
    head.complete(response);
    return this;
  }

  @Override
  public void failed(RequestFailure failure) {
    head.completeExceptionally(new AssertionError(failure.toString()));
  }

  @Override
  public void data(ByteBuf bytes) {
    bodyBuilder.append(bytes.toString(StandardCharsets.ISO_8859_1));
  }

  @Override
  public void finished() {
    body.complete(bodyBuilder.toString());
  }

  @Override
  public void aborted(long code) {
    body.complete("aborted " + code);
  }

  @Override
  public void closed() {
    body.complete("closed");
  }
}
