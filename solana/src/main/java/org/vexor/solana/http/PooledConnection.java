package org.vexor.solana.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.vexor.base.net.HttpProxy;

/// A connection of a [ConnectionPool], which carries one [Exchange] at a time.
final class PooledConnection extends SimpleChannelInboundHandler<HttpObject> {
  /// Below the timeouts of common servers and NATs.
  private static final int IDLE_SECONDS = 30;

  final Optional<HttpProxy> route;
  private final ConnectionPool pool;
  private @Nullable Channel channel;
  private @Nullable Exchange exchange;
  private @Nullable Future<?> idleTimer;
  private boolean isRequestWritten;
  private boolean isKeepAlive;
  private boolean isInterim;

  /// Whether nothing has arrived since the connection was idle. The server may then have closed it
  /// before the request (RFC 9112 §9.5), which some proxies do after every response.
  private boolean mayBeStale;

  PooledConnection(ConnectionPool pool, Optional<HttpProxy> route) {
    this.pool = pool;
    this.route = route;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    channel = context.channel();
  }

  private Channel channel() {
    return Objects.requireNonNull(channel);
  }

  void send(Exchange next, FullHttpRequest request) {
    endIdle();
    exchange = next;
    isRequestWritten = false;
    next.setConnection(channel());
    var _ =
        channel()
            .writeAndFlush(request)
            .addListener(
                write -> {
                  isRequestWritten = write.isSuccess();
                  if (!write.isSuccess()) {
                    fail(Dialer.asIoException(write.cause()));
                  }
                });
  }

  /// Returns false if the connection is closed.
  boolean beginIdle() {
    if (!channel().isActive()) {
      return false;
    }
    mayBeStale = true;
    channel().config().setAutoRead(true); // to notice when the server closes it
    idleTimer =
        channel().eventLoop().schedule(() -> pool.discard(this), IDLE_SECONDS, TimeUnit.SECONDS);
    return true;
  }

  private void endIdle() {
    if (idleTimer != null) {
      boolean _ = idleTimer.cancel(false);
      idleTimer = null;
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
    Exchange current = exchange;
    mayBeStale = false;
    if (current == null) {
      pool.discard(this); // a response without a request, such as 408
    } else if (message.decoderResult().isFailure()) {
      fail(new IOException("invalid or incomplete HTTP response", message.decoderResult().cause()));
    } else if (message instanceof HttpResponse head) {
      isInterim = head.status().codeClass() == HttpStatusClass.INFORMATIONAL;
      isKeepAlive = HttpUtil.isKeepAlive(head);
      current.onHead(head);
    } else if (message instanceof HttpContent content && !isInterim) {
      boolean isLast = content instanceof LastHttpContent;
      // First, so that the caller's next request finds the connection.
      if (isLast) {
        endExchange();
      }
      current.onContent(content.content(), isLast);
    }
  }

  private void endExchange() {
    exchange = null;
    if (isKeepAlive && isRequestWritten) {
      pool.release(this);
    } else {
      close();
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (exchange != null) {
      exchange.deliver();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslCloseCompletionEvent) {
      pool.discard(this);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    fail(new IOException("the connection was closed before the end of the response"));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    fail(Dialer.asIoException(cause));
  }

  private void fail(IOException failure) {
    Exchange current = exchange;
    exchange = null;
    pool.discard(this);
    if (current != null && mayBeStale && !current.response.isDone()) {
      current.setConnection(null);
      pool.sendOnNewConnection(current);
    } else if (current != null) {
      current.fail(failure);
    }
  }

  void close() {
    endIdle();
    var _ = channel().close();
  }
}
