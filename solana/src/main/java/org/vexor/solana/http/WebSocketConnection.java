package org.vexor.solana.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.io.ByteArrayOutputStream;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One connection of a [ReconnectingWebSocket]. It reassembles messages, queues sends, and records
/// the first failure. Thread-safe.
final class WebSocketConnection extends SimpleChannelInboundHandler<WebSocketFrame> {
  /// How much is kept of each end of an oversized message.
  private static final int EXCERPT_BYTES = 256;

  private static final byte[] ELLIPSIS = {'.', '.', '.'};

  interface Receiver {
    void deliver(WebSocketConnection connection, String text, boolean isOversized);
  }

  private final WebSocketServer server;
  private final ReconnectingWebSocket.Options options;
  private final Receiver messages;
  private final CompletableFuture<Channel> channel = new CompletableFuture<>();
  private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
  private final AtomicBoolean hasReceived = new AtomicBoolean();
  private final AtomicBoolean isPingQueued = new AtomicBoolean();
  private final AtomicLong queuedChars = new AtomicLong();
  private ByteArrayOutputStream fragments = new ByteArrayOutputStream();
  private boolean isOversized;

  WebSocketConnection(
      WebSocketServer server, ReconnectingWebSocket.Options options, Receiver messages) {
    this.server = server;
    this.options = options;
    this.messages = messages;
  }

  void connect(WebSocketTransport transport) {
    var _ =
        transport
            .open(server, this)
            .whenComplete(
                (opened, error) -> {
                  if (error == null) {
                    boolean _ = channel.complete(opened);
                  } else {
                    fail(error);
                  }
                });
  }

  WebSocketServer server() {
    return server;
  }

  boolean isEstablished() {
    return channel.isDone();
  }

  /// Starts delivering messages.
  void startReading() {
    var _ = channel.thenAccept(open -> open.config().setAutoRead(true));
  }

  /// Returns whether anything has been received since the previous call.
  boolean pollReceived() {
    return hasReceived.getAndSet(false);
  }

  /// Why the connection has failed, without secrets.
  Optional<String> failure() {
    return Optional.ofNullable(failure.get());
  }

  void fail(String reason) {
    boolean _ = failure.compareAndSet(null, server.redactor().apply(reason));
  }

  private void fail(Throwable error) {
    Throwable cause = Dialer.asIoException(error);
    fail(
        cause.getCause() instanceof UnknownHostException
            ? "the host name does not resolve"
            : String.valueOf(cause.getMessage()));
  }

  /// Queues a message on the established connection; returns false if the queue is full or the
  /// connection has failed.
  synchronized boolean send(String text) {
    int length = text.length();
    if (failure.get() != null || queuedChars.get() + length > options.maxQueuedChars()) {
      return false;
    }
    queuedChars.addAndGet(length);
    write(() -> new TextWebSocketFrame(text), () -> queuedChars.addAndGet(-length));
    return true;
  }

  boolean isQueueEmpty() {
    return queuedChars.get() == 0;
  }

  void ping() {
    if (!isPingQueued.getAndSet(true)) {
      write(PingWebSocketFrame::new, () -> isPingQueued.set(false));
    }
  }

  /// Uses a task even on the event loop, so that its frames do not overtake those of other threads.
  private void write(Supplier<WebSocketFrame> frame, Runnable onDone) {
    Channel open = channel.resultNow();
    try {
      open.eventLoop()
          .execute(
              () -> {
                var _ =
                    open.writeAndFlush(frame.get())
                        .addListener(
                            write -> {
                              onDone.run();
                              if (!write.isSuccess()) {
                                fail(write.cause());
                              }
                            });
              });
    } catch (RejectedExecutionException _) {
      fail("closed");
    }
  }

  /// Closes the connection, also if it is established only later.
  void abort() {
    fail("closed");
    var _ =
        channel.thenAccept(
            open -> {
              var _ = open.close();
            });
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, WebSocketFrame frame) {
    switch (frame) {
      case PongWebSocketFrame _ -> hasReceived.set(true);
      case PingWebSocketFrame _ -> {
        if (context.channel().isWritable()) {
          var _ = context.writeAndFlush(new PongWebSocketFrame(frame.content().retain()));
        }
      }
      case CloseWebSocketFrame close ->
          fail(
              "the server closed the connection"
                  + (close.statusCode() < 0 ? "" : " with status " + close.statusCode())
                  + (close.reasonText().isEmpty() ? "" : ": " + close.reasonText()));
      default -> onText(ByteBufUtil.getBytes(frame.content()), frame.isFinalFragment());
    }
  }

  private void onText(byte[] fragment, boolean isLast) {
    fragments.writeBytes(fragment);
    isOversized |= fragments.size() > options.maxMessageBytes();
    if (isOversized && fragments.size() > 2 * EXCERPT_BYTES) {
      byte[] bytes = fragments.toByteArray();
      fragments = new ByteArrayOutputStream();
      fragments.write(bytes, 0, EXCERPT_BYTES);
      fragments.writeBytes(ELLIPSIS);
      fragments.write(bytes, bytes.length - EXCERPT_BYTES, EXCERPT_BYTES);
    }
    if (isLast) {
      String text = fragments.toString(StandardCharsets.UTF_8);
      fragments = new ByteArrayOutputStream(); // releases the capacity of a large message
      messages.deliver(this, text, isOversized);
      isOversized = false;
    }
    // A part of an oversized message does not count, so that an endless one times out.
    if (!isOversized) {
      hasReceived.set(true);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    fail("the connection was lost");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    fail(cause);
  }
}
