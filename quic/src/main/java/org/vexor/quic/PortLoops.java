package org.vexor.quic;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.vexor.netty.IdleMode;
import org.vexor.netty.PacketIoHandler;
import org.vexor.packet.PacketEngine;

/// Event loops on packet engines, for using QUIC without Netty's API.
public final class PortLoops implements AutoCloseable {
  private static final long SHUTDOWN_TIMEOUT_SECONDS = 2;

  /// Concurrent handshakes per thread. Each takes about 20 ms before the JIT has compiled it, and
  /// times out after 5 s.
  private static final int HANDSHAKES_PER_LOOP = 16;

  private final EventLoopGroup loops;
  private final DatagramTransport transport;
  private final Turns handshakes;

  private PortLoops(String name, int count, EventLoopGroup loops) {
    this.loops = loops;
    this.handshakes = new Turns(count * HANDSHAKES_PER_LOOP, loops);
    this.transport = DatagramTransport.ports(name, loops);
  }

  /// Starts event loops that sleep when idle.
  ///
  /// @param name the name of the threads and the transport
  /// @param count the number of threads
  /// @param engines opens one engine per thread; AF_XDP engines need different queues
  /// @throws org.vexor.packet.PortException if an engine cannot be opened
  public static PortLoops start(String name, int count, Supplier<PacketEngine> engines) {
    return start(name, count, engines, IdleMode.BLOCK);
  }

  /// Like [#start], but the event loops never sleep. That saves the wake-up before each send, and
  /// occupies one core per loop.
  public static PortLoops startBusyPolling(String name, int count, Supplier<PacketEngine> engines) {
    return start(name, count, engines, IdleMode.BUSY_POLL);
  }

  private static PortLoops start(
      String name, int count, Supplier<PacketEngine> engines, IdleMode idle) {
    return new PortLoops(
        name,
        count,
        new MultiThreadIoEventLoopGroup(
            count,
            new DefaultThreadFactory(name, true),
            PacketIoHandler.newFactory(engines, idle)));
  }

  /// The transport to bind QUIC endpoints on.
  public DatagramTransport transport() {
    return transport;
  }

  /// Paces handshakes when connecting to many peers at once.
  public Turns handshakes() {
    return handshakes;
  }

  /// For timers; tasks run on the event loops and must not block.
  public ScheduledExecutorService executor() {
    return loops;
  }

  /// Stops the threads. Close their endpoints first.
  @Override
  public void close() {
    loops.shutdownGracefully(0, SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
