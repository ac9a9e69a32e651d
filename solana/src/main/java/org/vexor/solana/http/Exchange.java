package org.vexor.solana.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import java.io.IOException;
import java.net.http.HttpTimeoutException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One request and its response. The start of the body is copied, and the rest is passed on in the
/// buffers that were read. Only the event loop may call the methods, except [#next] and [#close].
final class Exchange implements BodySource {
  /// With this much unread, the body is delivered or reading is paused, even during a read cycle.
  private static final int PART_BYTES = 32 << 10;

  /// No more is allocated for a `Content-Length` before its bytes arrive.
  private static final int MAX_INITIAL_BYTES = 64 << 10;

  final Post post;
  final CompletableFuture<Response> response = new CompletableFuture<>();
  private final EventLoop loop;

  /// The connection, until the response has ended.
  private @Nullable Channel channel;

  private @Nullable Future<?> timer;
  private @Nullable HttpResponse head;
  private byte[] start = {};
  private int startLength;
  private @Nullable CompositeByteBuf unread;
  private @Nullable CompletableFuture<ByteBuf> reader;
  private @Nullable IOException failure;
  private boolean isComplete;

  Exchange(Post post, EventLoop loop) {
    this.post = post;
    this.loop = loop;
  }

  void begin() {
    startTimer();
    var _ =
        response.whenComplete(
            (_, cause) -> {
              if (cause != null) {
                close();
              }
            });
  }

  private void startTimer() {
    timer = loop.schedule(this::onTimeout, post.timeout().toNanos(), TimeUnit.NANOSECONDS);
  }

  private void stopTimer() {
    if (timer != null) {
      boolean _ = timer.cancel(false);
      timer = null;
    }
  }

  private void onTimeout() {
    String what = response.isDone() ? "no data for " : "response timeout after ";
    fail(
        channel == null
            ? Dialer.timeoutAfter(post.timeout())
            : new HttpTimeoutException(what + post.timeout().toSeconds() + " s"));
  }

  void setConnection(@Nullable Channel connection) {
    channel = connection;
  }

  void onHead(HttpResponse value) {
    head = value;
    start = new byte[Math.clamp(HttpUtil.getContentLength(value, 0L), 0, MAX_INITIAL_BYTES)];
  }

  /// @param content valid until this method returns
  void onContent(ByteBuf content, boolean isLast) {
    post.received().accept(content.readableBytes());
    if (isLast) {
      isComplete = true;
      channel = null;
    }
    if (!response.isDone()) {
      addToStart(content);
    } else if (failure == null) {
      addToRest(content);
    }
  }

  private void addToStart(ByteBuf content) {
    int length = startLength + content.readableBytes();
    if (length > start.length) {
      start =
          Arrays.copyOf(start, Math.max(length, Math.min(2 * start.length, post.bufferedBytes())));
    }
    content.readBytes(start, startLength, content.readableBytes());
    startLength = length;
    if (isComplete || length >= post.bufferedBytes()) {
      stopTimer();
      HttpResponse received = Objects.requireNonNull(head);
      byte[] bytes = length == start.length ? start : Arrays.copyOf(start, length);
      start = new byte[0];
      boolean _ =
          response.complete(
              new Response(
                  received.status().code(),
                  received.headers(),
                  bytes,
                  isComplete ? Optional.empty() : Optional.of(this)));
    }
  }

  private void addToRest(ByteBuf content) {
    if (content.isReadable()) {
      if (unread == null) {
        unread = ByteBufAllocator.DEFAULT.compositeBuffer(Integer.MAX_VALUE);
      }
      unread.addComponent(/* increaseWriterIndex= */ true, content.retain());
    }
    if (isComplete || (unread != null && unread.readableBytes() >= PART_BYTES)) {
      deliver();
    }
  }

  /// Gives the reader what has arrived. Without a reader, pauses the connection.
  void deliver() {
    CompletableFuture<ByteBuf> waiting = reader;
    ByteBuf part = unread;
    if (waiting == null) {
      if (part != null && channel != null) {
        channel.config().setAutoRead(false);
      }
    } else if (part != null || isComplete || failure != null) {
      reader = null;
      unread = null;
      stopTimer();
      if (part == null && failure != null) {
        boolean _ = waiting.completeExceptionally(failure);
      } else {
        boolean _ = waiting.complete(part == null ? Unpooled.EMPTY_BUFFER : part);
      }
    }
  }

  @Override
  public CompletableFuture<ByteBuf> next() {
    var part = new CompletableFuture<ByteBuf>();
    Runnable read =
        () -> {
          reader = part;
          startTimer();
          if (channel != null) {
            channel.config().setAutoRead(true);
          }
          deliver();
        };
    return Futures.runOn(loop, read) ? part : CompletableFuture.failedFuture(HttpClient.closed());
  }

  /// Ends the exchange and closes its connection. The first failure counts.
  void fail(IOException cause) {
    if (failure == null) {
      failure = cause;
      stopTimer();
      if (channel != null) {
        var _ = channel.close();
        channel = null;
      }
      boolean _ = response.completeExceptionally(cause);
      deliver();
    }
  }

  @Override
  public void close() {
    boolean _ =
        Futures.runOn(
            loop,
            () -> {
              boolean isRead = isComplete && unread == null;
              if (unread != null) {
                unread.release();
                unread = null;
              }
              if (!isRead) {
                fail(new IOException("the response was closed"));
              }
            });
  }
}
