package org.vexor.netty;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.socket.DatagramPacket;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.testkit.Await;

/// An event loop group on packet engines, with helpers for channel tests.
final class TestLoops implements AutoCloseable {
  static final long TIMEOUT_SECONDS = 10;
  static final EngineOptions OPTIONS = EngineOptions.DEFAULT.withFrames(64, 16);

  private final EventLoopGroup group;

  TestLoops(int loops, Supplier<? extends PacketEngine> engines, IdleMode idleMode) {
    group =
        new MultiThreadIoEventLoopGroup(
            loops,
            new DefaultThreadFactory("packets", true),
            PacketIoHandler.newFactory(engines, idleMode));
  }

  /// Creates event loops that share one in-memory network.
  static TestLoops simulated(int loops) {
    var network = new MemoryNetwork(1);
    return new TestLoops(loops, () -> network.engine(OPTIONS), IdleMode.BLOCK);
  }

  EventLoopGroup group() {
    return group;
  }

  Bootstrap bootstrap(ChannelHandler handler) {
    return new Bootstrap().group(group).channel(PacketDatagramChannel.class).handler(handler);
  }

  /// Binds a channel to an ephemeral port on 127.0.0.1.
  PacketDatagramChannel bind(ChannelHandler handler) {
    return bind(bootstrap(handler));
  }

  static PacketDatagramChannel bind(Bootstrap bootstrap) {
    Channel channel = bootstrap.bind("127.0.0.1", 0).syncUninterruptibly().channel();
    return (PacketDatagramChannel) channel;
  }

  /// Returns the local address of a bound channel.
  static InetSocketAddress addressOf(PacketDatagramChannel channel) {
    return Objects.requireNonNull(channel.localAddress(), "the channel is bound");
  }

  /// Returns a packet whose payload is the four bytes of `value`.
  static DatagramPacket packet(int value, InetSocketAddress to) {
    return new DatagramPacket(bytes(value), to);
  }

  static ByteBuf bytes(int value) {
    return Unpooled.buffer(4).writeInt(value);
  }

  static void await(BooleanSupplier condition) {
    Await.until(condition::getAsBoolean);
  }

  @Override
  public void close() {
    group.shutdownGracefully(0, TIMEOUT_SECONDS, TimeUnit.SECONDS).syncUninterruptibly();
  }

  /// Records received packets and errors in order.
  @ChannelHandler.Sharable
  static final class Inbox extends ChannelInboundHandlerAdapter {
    final LinkedBlockingQueue<DatagramPacket> packets = new LinkedBlockingQueue<>();
    final LinkedBlockingQueue<Throwable> errors = new LinkedBlockingQueue<>();
    volatile int readCompleteCount;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      packets.add((DatagramPacket) message);
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only one event loop writes the count.
    public void channelReadComplete(ChannelHandlerContext context) {
      readCompleteCount++;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      errors.add(cause);
    }

    DatagramPacket take() {
      try {
        DatagramPacket packet = packets.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertTrue(packet != null, "no datagram came");
        return packet;
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }

    /// Takes the next datagram, releases it and returns its int payload.
    int takeInt() {
      DatagramPacket packet = take();
      int value = packet.content().readInt();
      assertTrue(packet.release(), "the test holds the only reference");
      return value;
    }
  }
}
