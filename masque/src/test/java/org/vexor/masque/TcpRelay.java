package org.vexor.masque;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/// A TCP relay that adds latency and can limit or pause traffic. Preserves half-closes and resets.
public final class TcpRelay implements AutoCloseable {
  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final Channel listeningChannel;

  private final LinkShaper toServerShaper = new LinkShaper();
  private final LinkShaper toClientShaper = new LinkShaper();
  private boolean isPaused;

  private TcpRelay(EventLoopGroup loops, int port, int serverPort, Duration delay) {
    listeningChannel = listen(loops, port, serverPort, delay);
  }

  /// Starts a relay from `port` to `serverPort`, both on loopback.
  ///
  /// @param port the port to listen on, or 0 for an ephemeral one
  /// @param delay the one-way latency to add
  public static TcpRelay start(EventLoopGroup loops, int port, int serverPort, Duration delay) {
    return new TcpRelay(loops, port, serverPort, delay);
  }

  /// Limits the bandwidth of each direction, shared by all connections.
  public TcpRelay limitBandwidth(long bitsPerSecond) {
    toServerShaper.setBandwidth(bitsPerSecond);
    toClientShaper.setBandwidth(bitsPerSecond);
    return this;
  }

  public int port() {
    return ((InetSocketAddress) listeningChannel.localAddress()).getPort();
  }

  /// Pauses the relay if `paused` is true, and resumes it otherwise. Data is delayed rather than
  /// lost, as it is by TCP retransmission during an outage. New connections are paused too.
  public synchronized void setPaused(boolean paused) {
    isPaused = paused;
    connections.forEach(channel -> channel.config().setAutoRead(!paused));
  }

  /// Like [#setPaused], but data from the server still passes on the open connections.
  public synchronized void pauseToServer() {
    isPaused = true;
    connections.forEach(channel -> channel.config().setAutoRead(channel.parent() == null));
  }

  private synchronized void register(Channel channel) {
    connections.add(channel);
    channel.config().setAutoRead(!isPaused);
  }

  @Override
  public void close() {
    listeningChannel.close().syncUninterruptibly();
  }

  private Channel listen(EventLoopGroup loops, int port, int serverPort, Duration delay) {
    var initializer =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel client) {
            new Bootstrap()
                .group(client.eventLoop())
                .channel(NioSocketChannel.class)
                .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .handler(new DelayingHandler(client, delay, toClientShaper))
                .connect(new InetSocketAddress(MasqueLab.anyPort().getAddress(), serverPort))
                .addListener(
                    (ChannelFuture connectFuture) -> {
                      if (connectFuture.isSuccess()) {
                        register(connectFuture.channel());
                        client
                            .pipeline()
                            .addLast(
                                new DelayingHandler(
                                    connectFuture.channel(), delay, toServerShaper));
                        register(client);
                      } else {
                        var _ = client.close();
                      }
                    });
          }
        };
    return new ServerBootstrap()
        .group(loops)
        .channel(NioServerSocketChannel.class)
        .childOption(ChannelOption.AUTO_READ, false)
        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
        .childHandler(initializer)
        .bind(new InetSocketAddress(MasqueLab.anyPort().getAddress(), port))
        .syncUninterruptibly()
        .channel();
  }

  /// Forwards one direction of a connection to `destination`, with the added latency.
  private static final class DelayingHandler extends ChannelInboundHandlerAdapter {
    private final Channel destination;
    private final long delayNs;
    private final LinkShaper shaper;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /// The `System.nanoTime` at which the last bandwidth-limited data is due for delivery.
    private long lastDeliveryNs;

    private boolean inputShutdown;

    private DelayingHandler(Channel destination, Duration delay, LinkShaper shaper) {
      this.shaper = shaper;
      this.destination = destination;
      this.delayNs = delay.toNanos();
    }

    /// Runs a task after the added latency, but not before the data read so far is due for
    /// delivery. Each timer runs the oldest queued task rather than its own, which preserves the
    /// order.
    private void schedule(Runnable task) {
      tasks.add(task);
      long dueInNs = Math.max(delayNs, lastDeliveryNs - System.nanoTime());
      var _ =
          destination
              .eventLoop()
              .schedule(() -> tasks.remove().run(), dueInNs, TimeUnit.NANOSECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      long waitNs = shaper.transmit(((ByteBuf) message).readableBytes());
      if (waitNs > 0) {
        lastDeliveryNs = System.nanoTime() + waitNs + delayNs;
        // Stop reading until the data has been transmitted, so that TCP flow control slows the
        // sender.
        context.channel().config().setAutoRead(false);
        var _ =
            context
                .executor()
                .schedule(
                    () -> context.channel().config().setAutoRead(true),
                    waitNs,
                    TimeUnit.NANOSECONDS);
      }
      schedule(
          () -> {
            var _ = destination.writeAndFlush((ByteBuf) message);
          });
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof ChannelInputShutdownEvent) {
        inputShutdown = true;
        schedule(
            () -> {
              var _ = ((DuplexChannel) destination).shutdownOutput();
            });
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      schedule(
          () -> {
            if (!inputShutdown) {
              boolean _ = destination.config().setOption(ChannelOption.SO_LINGER, 0);
            }
            var _ = destination.close();
          });
    }

    /// Closes the channel. `channelInactive` then passes the reset on to the other connection.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var _ = context.close();
    }
  }
}
