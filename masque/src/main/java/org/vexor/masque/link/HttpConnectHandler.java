package org.vexor.masque.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.vexor.base.net.ConnectHandshake;
import org.vexor.base.net.HttpProxy;
import org.vexor.base.net.Target;

/// Opens a CONNECT tunnel through an HTTP proxy, and then replaces itself with the next handler.
final class HttpConnectHandler extends SimpleChannelInboundHandler<ByteBuf> {
  private final HttpProxy proxy;
  private final ConnectHandshake handshake;
  private final Duration timeout;
  private final ChannelHandler nextHandler;
  private final CompletableFuture<?> dialResult;

  /// Creates a handler that sends CONNECT once the channel is active.
  ///
  /// @param nextHandler the handler that replaces this one. Its protocol must be one in which the
  ///   client sends first, such as TLS, because bytes that arrive together with the response are
  ///   discarded.
  /// @param dialResult the future that this handler fails if the tunnel cannot be established
  HttpConnectHandler(
      HttpProxy proxy,
      Target target,
      Duration timeout,
      ChannelHandler nextHandler,
      CompletableFuture<?> dialResult) {
    this.proxy = proxy;
    this.handshake = new ConnectHandshake(proxy, target);
    this.timeout = timeout;
    this.nextHandler = nextHandler;
    this.dialResult = dialResult;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    var _ = context.writeAndFlush(Unpooled.wrappedBuffer(handshake.request()));
    Runnable onTimeout =
        () -> {
          if (!context.isRemoved()) {
            fail(context, proxy.failure("CONNECT timed out"));
          }
        };
    var _ = context.executor().schedule(onTimeout, timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
    try {
      while (bytes.isReadable() && !dialResult.isDone()) {
        if (handshake.accept(bytes.readByte())) {
          context.pipeline().remove(this).addLast(nextHandler);
          return;
        }
      }
    } catch (IOException e) {
      fail(context, e);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    fail(context, proxy.failure("the connection closed before the response to CONNECT"));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    fail(context, proxy.failure(DialException.reason(cause)));
  }

  private void fail(ChannelHandlerContext context, IOException failure) {
    dialResult.completeExceptionally(
        new DialException(DialException.Stage.CONNECTION, String.valueOf(failure.getMessage())));
    var _ = context.close();
  }
}
