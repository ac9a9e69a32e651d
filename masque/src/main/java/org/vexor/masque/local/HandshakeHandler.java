package org.vexor.masque.local;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.socksx.v5.Socks5CommandStatus;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.channel.LoopTasks;
import org.vexor.masque.relay.TcpRelay;

/// The base class of the handlers that perform the SOCKS or HTTP CONNECT handshake with a local
/// client. A handler stays in the pipeline until the MASQUE proxy accepts the TCP tunnel or the
/// connection closes. Confined to the connection's event loop.
abstract class HandshakeHandler extends ChannelInboundHandlerAdapter {
  /// The pipeline names of the handshake's decoder and encoder.
  static final String DECODER = "decoder";

  static final String ENCODER = "encoder";

  /// How long the client may take to send its request. The wait for the proxy's response has a
  /// separate timeout.
  static final long REQUEST_TIMEOUT_SECONDS = 10;

  final SocksServices services;
  private @Nullable Future<?> requestTimeout;

  /// Bytes that followed the request in the same read. They are held until the proxy responds, and
  /// reading is paused meanwhile.
  private final Deque<ByteBuf> earlyData = new ArrayDeque<>();

  HandshakeHandler(SocksServices services) {
    this.services = services;
  }

  /// Handles a protocol message from the decoder.
  abstract void message(ChannelHandlerContext context, Object message);

  @Override
  public final void handlerAdded(ChannelHandlerContext context) {
    requestTimeout =
        context
            .executor()
            .schedule(() -> close(context), REQUEST_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public final void handlerRemoved(ChannelHandlerContext context) {
    cancelTimeout();
    earlyData.forEach(ByteBuf::release);
    earlyData.clear();
  }

  @Override
  public final void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof ByteBuf bytes) {
      earlyData.add(bytes);
    } else {
      message(context, message);
    }
  }

  private void cancelTimeout() {
    if (requestTimeout != null) {
      boolean _ = requestTimeout.cancel(false);
    }
  }

  static void close(ChannelHandlerContext context) {
    var _ = context.close();
  }

  static void respondAndClose(ChannelHandlerContext context, Object response) {
    var _ = context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
  }

  /// Called when the request is complete: cancels the timeout and pauses reading.
  final void onRequestComplete(ChannelHandlerContext context) {
    cancelTimeout();
    context.channel().config().setAutoRead(false);
  }

  /// Requests a tunnel to `target`, and relays it to the local client. The callbacks run on the
  /// channel's event loop.
  final void connect(
      ChannelHandlerContext context,
      String target,
      Supplier<Object> successResponse,
      Consumer<Socks5CommandStatus> refuse) {
    Channel channel = context.channel();
    var handler =
        new SocksConnect(
            channel,
            target,
            services.listener(),
            stream -> {
              TcpRelay relay = SocksConnect.newRelay(stream, channel, services.listener());
              LoopTasks.run(
                  channel.eventLoop(), () -> startRelay(context, relay, successResponse.get()));
              return relay;
            },
            status -> {
              services.counters().requestsFailed.increment();
              refuse.accept(status);
            });
    services.client().connectTcp(target, handler);
  }

  /// Sends `successResponse` to the local client, starts `relay`, passes it the bytes in
  /// [#earlyData], and removes this handler and the codecs from the pipeline.
  private void startRelay(ChannelHandlerContext context, TcpRelay relay, Object successResponse) {
    if (!context.channel().isActive()) {
      relay.begin();
      return;
    }
    var _ = context.writeAndFlush(successResponse);
    relay.begin();
    while (!earlyData.isEmpty()) {
      context.fireChannelRead(earlyData.remove());
    }
    // Removing the decoder forwards the bytes that it has buffered.
    for (String codecName : new String[] {DECODER, ENCODER}) {
      if (context.pipeline().get(codecName) != null) {
        context.pipeline().remove(codecName);
      }
    }
    context.fireChannelReadComplete();
    context.pipeline().remove(this);
  }

  /// Closes the connection when the client shuts down its output. This abandons a pending request,
  /// or ends a UDP association.
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      var _ = context.close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = context.close();
  }
}
