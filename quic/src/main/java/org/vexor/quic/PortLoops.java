package org.vexor.quic;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.vexor.netty.EventLoops;
import org.vexor.netty.IdleMode;
import org.vexor.netty.PacketIoHandler;
import org.vexor.netty.PacketLoops;
import org.vexor.packet.PacketEngine;

/// A group of event loops that run on Vexor's packet engines, with a [DatagramTransport] for them.
/// It lets an application use QUIC without using Netty's API.
@API(status = API.Status.STABLE)
public final class PortLoops implements AutoCloseable {
  private static final long SHUTDOWN_TIMEOUT_MS = 2_000;

  /// The limit on concurrent handshakes per event loop. Until the JIT compiler has warmed up, a
  /// handshake takes about 20 ms, so too many at once would exceed the handshake timeout of 5 s.
  private static final int HANDSHAKES_PER_LOOP = 16;

  private final EventLoopGroup loops;
  private final DatagramTransport transport;
  private final AsyncSemaphore handshakes;

  private PortLoops(String name, int count, EventLoopGroup loops) {
    this.loops = loops;
    this.handshakes = new AsyncSemaphore(count * HANDSHAKES_PER_LOOP, loops);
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

  /// Like [#start], but the event loops never sleep. This avoids the wake-up latency before each
  /// send, and occupies one core per loop.
  public static PortLoops startBusyPolling(String name, int count, Supplier<PacketEngine> engines) {
    return start(name, count, engines, IdleMode.BUSY_POLL);
  }

  private static PortLoops start(
      String name, int count, Supplier<PacketEngine> engines, IdleMode idle) {
    return startWith(name, count, PacketIoHandler.newFactory(engines, idle));
  }

  /// Starts event loops whose handlers are or wrap a [PacketIoHandler].
  ///
  /// @hidden
  public static PortLoops startWith(String name, int count, IoHandlerFactory handlers) {
    return new PortLoops(
        name, count, PacketLoops.create(count, new DefaultThreadFactory(name, true), handlers));
  }

  /// Returns the transport on which to bind QUIC endpoints.
  public DatagramTransport transport() {
    return transport;
  }

  /// Returns a semaphore that limits concurrent handshakes, for callers that connect to many peers
  /// at once.
  ///
  /// @hidden
  public AsyncSemaphore handshakes() {
    return handshakes;
  }

  /// Returns the event loops as an executor, for example for timers. Its tasks must not block.
  public ScheduledExecutorService executor() {
    return loops;
  }

  /// Stops the event loops, and waits for them to terminate. Close the endpoints that use them
  /// first.
  @Override
  public void close() {
    EventLoops.shutDown(SHUTDOWN_TIMEOUT_MS, loops);
  }
}
