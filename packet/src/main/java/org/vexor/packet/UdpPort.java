package org.vexor.packet;

import java.lang.foreign.MemorySegment;
import java.util.concurrent.locks.ReentrantLock;
import org.apiguardian.api.API;
import org.vexor.base.Shutdown;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;

/// The entry point of this library: a UDP port on the fastest available backend, which is AF_XDP,
/// io_uring, `recvmmsg` or JDK sockets. It wraps a [PacketEngine] with one [PacketPort].
///
/// ```java
/// try (var udp = UdpPort.open("0.0.0.0:9000", (port, datagram) -> …)) {
///   udp.run();
/// }
/// ```
///
/// It sends and receives datagrams of any size, in the address family of its address. On `[::]` it
/// also uses IPv4, through a second port of its [#engine].
///
/// It starts no thread: the handler runs within [#run] or [#poll]. Not thread-safe, except for
/// [#stop], [#close], [#report] and [#counters].
@API(status = API.Status.STABLE)
public final class UdpPort implements AutoCloseable {
  /// The maximum time that [#run] blocks at once, so that the engine's periodic work runs even
  /// without traffic. A datagram or [#stop] ends the wait earlier.
  private static final long MAX_WAIT_NS = 100_000_000;

  private final PacketEngine engine;
  private final DualStackPorts ports;
  private final PacketPort port;
  private final TrafficCounters counters;
  private volatile boolean stopped;
  private volatile boolean closed;

  /// Held during [#run] and [#poll], so that [#close] can wait for them.
  private final ReentrantLock polling = new ReentrantLock();

  private UdpPort(PacketEngine engine, DualStackPorts ports) {
    this.engine = engine;
    this.ports = ports;
    port = ports.first().orElseThrow();
    counters = TrafficCounters.sumOf(ports.all().stream().map(PacketPort::counters).toList());
  }

  /// Binds a port.
  ///
  /// @param bindAddress an address for [Endpoint#parse], such as `0.0.0.0:9000`; port 0 is
  ///   ephemeral
  /// @param handler receives each datagram, which is valid only during the call
  /// @throws IllegalArgumentException if `bindAddress` is invalid
  /// @throws PortException if the port cannot be bound
  public static UdpPort open(String bindAddress, DatagramHandler handler) {
    return open(Endpoint.parse(bindAddress), handler);
  }

  /// Binds a port.
  ///
  /// @throws PortException if the port cannot be bound
  public static UdpPort open(Endpoint bindAddress, DatagramHandler handler) {
    return open(Selection.automatic(bindAddress), handler);
  }

  /// Binds [Selection#bind], with the selection's backend, queues and buffer sizes.
  ///
  /// @throws PortException if the port cannot be bound, or the requested backend is unavailable
  public static UdpPort open(Selection selection, DatagramHandler handler) {
    PacketEngine engine = PacketEngines.open(selection);
    try {
      var ports = new DualStackPorts();
      ports.isDualStack = !selection.bind().isIpv4();
      Endpoint _ = ports.open(engine, PortOptions.bind(selection.bind()), handler);
      return new UdpPort(engine, ports);
    } catch (RuntimeException e) {
      engine.close();
      throw e;
    }
  }

  /// Copies a datagram into the send queue; the next [#poll] sends it. To avoid the copy, use
  /// [PacketPort#reserve].
  ///
  /// @return false if the send queue is full, the payload is too large or the port is closed
  public boolean send(byte[] payload, Endpoint to) {
    return port.isOpen()
        && ports.to(to).send(MemorySegment.ofArray(payload), 0, payload.length, to);
  }

  /// Receives and sends datagrams until [#stop] or [#close] is called, or the thread is
  /// interrupted. The interrupt status stays set.
  public void run() {
    polling.lock();
    try {
      while (!stopped && !Thread.currentThread().isInterrupted()) {
        var _ = cycle(MAX_WAIT_NS);
      }
    } finally {
      endPolling();
    }
  }

  /// Receives and sends one batch, waiting up to the timeout if idle.
  ///
  /// @return the number of datagrams received and sent
  public int poll(long timeoutNs) {
    polling.lock();
    try {
      return cycle(timeoutNs);
    } finally {
      endPolling();
    }
  }

  private void endPolling() {
    try {
      if (closed) {
        engine.close();
      }
    } finally {
      polling.unlock();
    }
  }

  @SuppressWarnings("ThreadPriorityCheck")
  private int cycle(long timeoutNs) {
    if (Thread.currentThread().isVirtual()) {
      // Virtual threads are not preempted, and a busy port never waits.
      Thread.yield();
    }
    int work = engine.doWork();
    if (work == 0 && !stopped) {
      engine.await(timeoutNs);
      work = engine.doWork();
    }
    return work;
  }

  /// Makes [#run] return.
  public void stop() {
    stopped = true;
    engine.wakeup();
  }

  /// The backend in use, and why faster ones were not selected.
  public BackendReport report() {
    return engine.report();
  }

  /// The counters of both address families. Thread-safe.
  public TrafficCounters counters() {
    return counters;
  }

  /// The port of the bound address and its family, for sending without a copy.
  public PacketPort port() {
    return port;
  }

  /// The engine, for opening more ports on the same thread, which share its AF_XDP queues.
  public PacketEngine engine() {
    return engine;
  }

  /// Ends [#run] or [#poll], waits for the handler, and frees the port.
  @Override
  public void close() {
    closed = true;
    stop();
    if (polling.isHeldByCurrentThread()) {
      // The handler is the caller, so the engine is in use until it returns.
      ports.close();
      return;
    }
    Shutdown.await(
        "the handler of UDP port " + port.localEndpoint(),
        (timeout, unit) -> {
          boolean isLocked = polling.tryLock(timeout, unit);
          if (isLocked) {
            endPolling();
          }
          return isLocked;
        });
  }
}
