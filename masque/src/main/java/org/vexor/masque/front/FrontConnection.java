package org.vexor.masque.front;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.relay.TcpRelay;

/// One connection of a local program up to the point where its request is granted, whatever it
/// speaks. On its event loop.
abstract class FrontConnection extends ChannelInboundHandlerAdapter {
  static final String DECODER = "decoder";
  static final String ENCODER = "encoder";

  /// For a client to say what it wants; the proxy's answer has its own time.
  static final long PATIENCE_SECONDS = 10;

  final SocksServices services;
  private @Nullable Future<?> patience;

  /// What came behind the request in the same read; nothing more is read before the answer.
  private final Deque<ByteBuf> early = new ArrayDeque<>();

  FrontConnection(SocksServices services) {
    this.services = services;
  }

  /// Something that the decoder made.
  abstract void message(ChannelHandlerContext context, Object message);

  @Override
  public final void handlerAdded(ChannelHandlerContext context) {
    patience =
        context.executor().schedule(() -> close(context), PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public final void handlerRemoved(ChannelHandlerContext context) {
    endPatience();
    early.forEach(ByteBuf::release);
    early.clear();
  }

  @Override
  public final void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof ByteBuf bytes) {
      early.add(bytes);
    } else {
      message(context, message);
    }
  }

  private void endPatience() {
    if (patience != null) {
      boolean _ = patience.cancel(false);
    }
  }

  static void close(ChannelHandlerContext context) {
    var _ = context.close();
  }

  static void end(ChannelHandlerContext context, Object lastWord) {
    var _ = context.writeAndFlush(lastWord).addListener(ChannelFutureListener.CLOSE);
  }

  /// The request is there: nothing more is read before it is answered.
  final void asked(ChannelHandlerContext context) {
    endPatience();
    context.channel().config().setAutoRead(false);
  }

  /// From now on bytes pass, and this is out of their way.
  ///
  /// @param yes tells the client so
  final void begin(ChannelHandlerContext context, TcpRelay relay, Object yes) {
    if (!context.channel().isActive()) {
      relay.begin();
      return;
    }
    var _ = context.writeAndFlush(yes);
    relay.begin();
    while (!early.isEmpty()) {
      context.fireChannelRead(early.remove());
    }
    // What the decoder still has it passes on when it goes.
    for (String codec : new String[] {DECODER, ENCODER}) {
      if (context.pipeline().get(codec) != null) {
        context.pipeline().remove(codec);
      }
    }
    context.fireChannelReadComplete();
    context.pipeline().remove(this);
  }

  /// A client that has nothing more to say before its request was granted is gone; so is one whose
  /// association lasts as long as this connection.
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      var _ = context.close();
    }
  }

  /// The connection broke: nothing more to say on it.
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = context.close();
  }
}
