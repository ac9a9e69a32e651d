package org.vexor.masque.proxy.outbound;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.net.Inet4Address;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.vexor.masque.channel.TcpChannels;
import org.vexor.masque.dial.AddressRace;
import org.vexor.packet.Endpoint;

/// Connects to TCP targets. Thread-safe.
public final class TcpDialer {
  private final EventLoopGroup loops;

  /// Creates a dialer with NIO event loops for connections that cannot run on their preferred one.
  public TcpDialer(EventLoopGroup loops) {
    this.loops = loops;
  }

  /// Connects to one of a target's addresses with Happy Eyeballs (RFC 8305). The returned stage
  /// completes with the first connection that succeeds, which has auto-read disabled and
  /// half-closure allowed. If all attempts fail, the stage fails with the last error.
  ///
  /// @param preferred the event loop for the connection, if it can serve TCP
  /// @param timeout the connect timeout of each attempt
  /// @param handlers creates a channel handler for each attempt
  public CompletionStage<Channel> dial(
      EventLoop preferred,
      List<Endpoint> targets,
      Duration timeout,
      Supplier<ChannelHandler> handlers) {
    EventLoop loop =
        loops.equals(preferred.parent()) || TcpChannels.isEpoll(preferred)
            ? preferred
            : loops.next();
    return AddressRace.run(
        AddressRace.alternating(targets, target -> target.address() instanceof Inet4Address),
        target -> dial(loop, target, timeout, handlers.get()),
        redundantChannel -> {
          var _ = redundantChannel.close();
        });
  }

  private CompletionStage<Channel> dial(
      EventLoop loop, Endpoint target, Duration timeout, ChannelHandler handler) {
    var result = new CompletableFuture<Channel>();
    new Bootstrap()
        .group(loop)
        .channelFactory(TcpChannels.clients(loop))
        .option(ChannelOption.AUTO_READ, false)
        .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
        // Stay open after a failed write, because a target that has stopped reading may have sent a
        // response that must still be read.
        .option(ChannelOption.AUTO_CLOSE, false)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.SO_KEEPALIVE, true)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis())
        .handler(handler)
        .connect(target.toSocketAddress())
        .addListener(
            (ChannelFuture attempt) -> {
              if (attempt.isSuccess()) {
                boolean _ = result.complete(attempt.channel());
              } else {
                boolean _ = result.completeExceptionally(attempt.cause());
              }
            });
    return result;
  }
}
