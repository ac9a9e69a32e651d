package org.vexor.packet.xdp;

import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.vexor.linux.KernelException;
import org.vexor.packet.BackendReport;
import org.vexor.packet.BackendReport.Note;
import org.vexor.packet.Companion;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.socket.SocketEngine;
import org.vexor.packet.xdp.device.DeviceState;
import org.vexor.packet.xdp.device.PacketMemory;
import org.vexor.packet.xdp.device.QueueSession;
import org.vexor.packet.xdp.device.SharedNumber;
import org.vexor.packet.xdp.device.XdpDevice;
import org.vexor.packet.xdp.device.XdpQueue;
import org.vexor.packet.xdp.header.FrameParser;
import org.vexor.packet.xdp.header.HeaderWriter;
import org.vexor.packet.xdp.route.Destinations;

/// An engine that uses AF_XDP on the queues of one interface. It is layered on a [SocketEngine], to
/// which it falls back while AF_XDP is unavailable.
///
/// It requires Linux 5.10, CAP_NET_RAW, CAP_NET_ADMIN, CAP_BPF, and locked memory for its UMEM.
public final class XdpEngine implements PacketEngine {
  /// Never redirected, so that the operator cannot be locked out.
  private static final int SSH = 22;

  /// The maximum number of next hops per report to the control thread.
  private static final int HOPS = 1024;

  /// The interval between next hop reports, which is shorter than the control thread's refresh
  /// interval.
  private static final int HOPS_TICKS = 10;

  /// The interval between polls of the kernel sockets while AF_XDP is active, which costs about 1%
  /// of the time. It backs off tenfold while they are idle.
  private static final long BENEATH_NS = 50_000;

  private static final long LONGEST_BENEATH_NS = 500_000;

  /// After socket traffic, the sockets are polled in every duty cycle for this long, because the
  /// peer may be in a request-response exchange.
  private static final long LIVELY_NS = 1_000_000;

  /// The longest wait while frames are pending on the TX ring, because no event signals their
  /// progress.
  private static final long RETRY_NS = 1_000_000;

  private static final Note PAST_FIREWALL =
      new Note(
          "AF_XDP bypasses the host's firewall: XDP runs before netfilter",
          "restrict senders with --tvu-allow CIDR");

  private final EngineOptions engineOptions;
  private final SocketEngine beneath;
  private final PacketMemory memory;
  private final List<XdpQueue> queues;
  private final QueueCare[] cares;

  /// The drivers of the queues that are active or still have a session.
  private QueueCare[] turn;

  private final long[] hops = new long[2 * HOPS];
  private final XdpDevice device;
  private final Destinations destinations;
  private final Transmitter transmitter;
  private final Receiver receiver;
  private final KernelTraffic traffic;
  private final PortTable ports = new PortTable();
  private final TrafficCounters counters = new TrafficCounters();
  private DeviceState seen;
  private long ticks;
  private long servedNs = System.nanoTime() - BENEATH_NS;
  private long pauseNs = BENEATH_NS;
  private long broughtNs = System.nanoTime() - LIVELY_NS;
  private boolean awaited;
  private volatile boolean closed;

  private XdpEngine(
      SocketEngine beneath,
      EngineOptions engineOptions,
      PacketMemory memory,
      List<XdpQueue> queues,
      XdpDevice device) {
    this.beneath = beneath;
    this.engineOptions = engineOptions;
    this.memory = memory;
    this.queues = queues;
    this.device = device;
    cares =
        queues.stream()
            .map(queue -> new QueueCare(queue, device, counters))
            .toArray(QueueCare[]::new);
    seen = device.state();
    turn = inUse();
    ticks = device.ticks();
    destinations = new Destinations(seen.network(), seen.link());
    transmitter = new Transmitter(memory, queues.getFirst(), destinations, seen);
    traffic = new KernelTraffic(counters, beneath.counters(), seen);
    receiver =
        new Receiver(
            memory, ports, new FrameParser(false), engineOptions.maxPayloadBytes(), counters);
    receiver.see(seen, device.driver());
    // Adopt the sessions now, so that a packet ends an await that precedes the first doWork.
    for (QueueCare care : turn) {
      Optional<QueueSession> _ = care.attend(seen.attachment());
    }
    QueueCare.watch(turn, beneath);
  }

  /// Opens an engine in the calling thread's network namespace.
  ///
  /// @param beneath the socket engine. On success, this engine owns and closes it
  /// @param options its receive frames are shared by all queues
  /// @throws PortException with the cause and a fix if AF_XDP is unavailable. Nothing stays open,
  ///   and `beneath` is unchanged
  public static XdpEngine open(XdpOptions xdp, SocketEngine beneath, EngineOptions options) {
    return open(xdp, beneath, options, Clock.systemUTC());
  }

  /// Like [#open(XdpOptions, SocketEngine, EngineOptions)], with a clock for the report's
  /// timestamps.
  public static XdpEngine open(
      XdpOptions xdp, SocketEngine beneath, EngineOptions options, Clock clock) {
    try {
      MemoryPlan plan = MemoryPlan.of(xdp, options);
      PacketMemory memory = plan.allocate(options);
      List<XdpQueue> queues = plan.queues(xdp, memory);
      XdpDevice device =
          XdpDevice.join(
              xdp.networkInterface(),
              xdp.mode(),
              xdp.confirmSeconds(),
              queues,
              beneath::wakeup,
              clock);
      try {
        return new XdpEngine(beneath, options, memory, queues, device);
      } catch (RuntimeException e) {
        device.leave(queues);
        throw e;
      }
    } catch (KernelException e) {
      throw PortException.of("AF_XDP on " + xdp.networkInterface(), e);
    }
  }

  @Override
  public PacketPort open(PortOptions portOptions, DatagramHandler handler) {
    if (closed) {
      throw new PortException("port " + portOptions.bind() + " not opened: the engine is closed");
    }
    if (portOptions.bind().port() == SSH) {
      throw new PortException(
          "port " + portOptions.bind() + " not opened: port 22 is never redirected to AF_XDP",
          "choose another port");
    }
    if (portOptions.reusePort()) {
      SharedNumber.check(portOptions.bind());
    }
    var portCounters = new TrafficCounters(counters);
    var kernelSide = new KernelSide(handler, traffic);
    PacketPort socket = beneath.open(portOptions, kernelSide, portCounters);
    int most =
        Math.min(
            Math.min(engineOptions.maxPayloadBytes(), socket.maxPayloadBytes()),
            memory.frameBytes() - HeaderWriter.HEADROOM_BYTES);
    var queue = new SendQueue(memory, engineOptions.sendFrames(), most, portCounters);
    var port = new XdpPort(this, socket, portOptions, handler, portCounters, queue);
    kernelSide.show(port);
    ports.add(port);
    try {
      device.take(port.localEndpoint(), queues, portOptions);
    } catch (KernelException e) {
      port.close();
      throw PortException.of("AF_XDP port " + portOptions.bind(), e);
    }
    return port;
  }

  void requireShreds(XdpPort port, int shredVersion) {
    for (QueueCare care : cares) {
      care.countFilteredIn(port.counters());
    }
    device.requireShreds(port.localEndpoint().port(), shredVersion);
  }

  void closed(XdpPort port) {
    device.spare(port.localEndpoint(), queues);
    ports.remove(port);
  }

  /// Confirms that the host is still reachable, so that the XDP program stays attached after
  /// [XdpOptions#confirmSeconds]. Thread-safe.
  public void confirm() {
    device.confirm();
  }

  Transmitter transmitter() {
    return transmitter;
  }

  PacketMemory memory() {
    return memory;
  }

  @Override
  public int doWork() {
    if (closed) {
      return 0;
    }
    DeviceState now = device.state();
    if (now.version() != seen.version()) {
      seen = now;
      transmitter.see(now);
      traffic.see(now);
      receiver.see(now, device.driver());
      turn = inUse();
    }
    if (device.ticks() != ticks) {
      tick();
    }
    int _ = memory.receive().reclaim();
    int work = 0;
    for (QueueCare care : turn) {
      int before = care.using();
      Optional<QueueSession> session = care.attend(seen.attachment());
      if (care.using() != before) {
        QueueCare.watch(turn, beneath);
      }
      care.giveUpOld();
      if (session.isPresent()) {
        int received = receiver.receive(session.get().rings());
        session.get().grantCredit();
        if (received == 0) {
          int _ = session.get().wakeReceive();
        }
        work += received;
      }
    }
    work += send();
    int brought = serveBeneath();
    // Send replies to socket traffic now, rather than after the next poll of the rings.
    return brought == 0 ? work : work + brought + send();
  }

  private int send() {
    int work = 0;
    for (XdpPort port : ports.all()) {
      work += transmitter.offer(port);
    }
    int _ = transmitter.kick();
    transmitter.complete();
    return work;
  }

  private QueueCare[] inUse() {
    int there = device.queues();
    return Arrays.stream(cares)
        .filter(care -> care.queue().number() < there || care.queue().session().isPresent())
        .toArray(QueueCare[]::new);
  }

  /// Polls the kernel sockets. That costs a system call, so it is rate-limited while AF_XDP is
  /// active.
  private int serveBeneath() {
    long now = System.nanoTime();
    if (seen.carrying() && !awaited && now - servedNs < pauseNs && now - broughtNs >= LIVELY_NS) {
      return 0;
    }
    servedNs = now;
    awaited = false;
    int work = beneath.doWork();
    if (work > 0) {
      broughtNs = now;
      pauseNs = BENEATH_NS;
    } else {
      pauseNs = Math.min(2 * pauseNs, LONGEST_BENEATH_NS);
    }
    return work;
  }

  private void tick() {
    ticks = device.ticks();
    for (QueueCare care : turn) {
      care.tick(seen.carrying());
    }
    if (traffic.tick()) {
      device.missing(
          "all datagrams for the open ports of "
              + device.name()
              + " arrive through kernel sockets");
    }
    if (ticks % HOPS_TICKS == 0) {
      device.inUse(hops, destinations.takeUsed(hops));
    }
  }

  @Override
  public void await(long timeoutNs) {
    if (closed) {
      return;
    }
    boolean retry = transmitter.hasPending();
    for (XdpPort port : ports.all()) {
      retry |= port.queue().size() > 0;
    }
    for (QueueCare care : turn) {
      if (hasPacket(care.queue().session())) {
        return;
      }
    }
    awaited = true;
    beneath.await(retry ? Math.min(timeoutNs, RETRY_NS) : timeoutNs);
  }

  /// Checks the RX ring before a wait, and wakes the driver if it needs that.
  private static boolean hasPacket(Optional<QueueSession> session) {
    if (session.isEmpty() || session.get().state() != QueueSession.State.BOUND) {
      return false;
    }
    int _ = session.get().wakeReceive();
    return session.get().rings().available(1) > 0;
  }

  @Override
  public boolean attend(Companion companion) {
    return beneath.attend(companion);
  }

  @Override
  public void leave(Companion companion) {
    beneath.leave(companion);
  }

  @Override
  public void wakeup() {
    beneath.wakeup();
  }

  @Override
  public void release(long frame) {
    if ((frame & KernelSide.TAG) != 0) {
      beneath.release(frame & ~KernelSide.TAG);
    } else {
      memory.receive().release(Math.toIntExact(frame));
    }
  }

  @Override
  public BackendReport report() {
    List<Note> notes = new ArrayList<>(device.notes());
    traffic.note().ifPresent(notes::add);
    if (Arrays.stream(ports.all()).anyMatch(XdpPort::isForAll)) {
      notes.add(PAST_FIREWALL);
    }
    return XdpReport.of(device, queues, beneath.report(), notes);
  }

  @Override
  public List<PacketPort> ports() {
    return List.of(ports.all());
  }

  @Override
  public TrafficCounters counters() {
    return counters;
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    for (XdpPort port : ports.all()) {
      port.close();
    }
    closed = true;
    beneath.alsoAwait(List.of());
    device.leave(queues);
    for (QueueCare care : cares) {
      care.count(care.queue().statistics());
    }
    beneath.close();
  }
}
