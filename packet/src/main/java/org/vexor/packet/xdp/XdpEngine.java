package org.vexor.packet.xdp;

import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.Link;
import org.vexor.packet.BackendReport;
import org.vexor.packet.BackendReport.Note;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PolledDevice;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.SendOnly;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.socket.SocketEngine;
import org.vexor.packet.xdp.device.DeviceState;
import org.vexor.packet.xdp.device.OverflowBalance;
import org.vexor.packet.xdp.device.PacketMemory;
import org.vexor.packet.xdp.device.PortConflicts;
import org.vexor.packet.xdp.device.XdpDevice;
import org.vexor.packet.xdp.device.XdpQueue;
import org.vexor.packet.xdp.header.HeaderWriter;
import org.vexor.packet.xdp.route.Destinations;

/// An engine that uses AF_XDP on the queues of one interface, or of a bond's members. It is layered
/// on a [SocketEngine], to which it falls back while AF_XDP is unavailable.
///
/// It requires Linux 5.10, CAP_NET_RAW, CAP_NET_ADMIN, CAP_BPF, and locked memory for its packets.
public final class XdpEngine implements PacketEngine {
  /// The SSH port. Opening it is refused, as a precaution against locking the operator out.
  private static final int SSH_PORT = 22;

  /// The maximum number of next hops that are reported to the device at once, so that it refreshes
  /// their neighbor (ARP) entries. Each IP address takes two longs in [#nextHopBuffer].
  private static final int MAX_NEXT_HOPS = 1024;

  /// The interval, in one-second ticks, at which the next hops in use are reported to the device.
  private static final int NEXT_HOP_REPORT_TICKS = 10;

  /// The longest wait while datagrams are unsent, because no event signals TX ring progress.
  private static final long SEND_RETRY_NS = 1_000_000;

  private final EngineOptions engineOptions;
  private final SocketEngine socketEngine;

  /// The UMEM of the first queue, which has the transmit frames.
  private final PacketMemory memory;

  private final QueueDriver[] drivers;

  private final QueuePoller poller;
  private final SocketPoller socketPoller;

  private final long[] nextHopBuffer = new long[2 * MAX_NEXT_HOPS];
  private final EngineDevice[] devices;
  private final Optional<Bond> bond;

  /// The first device, whose ticks time the periodic work.
  private final XdpDevice device;

  private final Destinations destinations;
  private final Transmitter transmitter;

  private final SocketTrafficMonitor trafficMonitor;

  private final TrafficCounters counters = new TrafficCounters();
  private final QueueDrops queueDrops = new QueueDrops(counters);
  private final PortTable ports = new PortTable(queueDrops);
  private DeviceState deviceState;
  private long lastDeviceTick;
  private volatile boolean closed;

  private XdpEngine(
      SocketEngine socketEngine,
      EngineOptions engineOptions,
      List<EngineDevice> devices,
      Optional<Bond> bond) {
    this.socketEngine = socketEngine;
    this.engineOptions = engineOptions;
    this.devices = devices.toArray(EngineDevice[]::new);
    this.bond = bond;
    device = devices.getFirst().device;
    List<QueueDriver> all = new ArrayList<>();
    for (EngineDevice each : devices) {
      each.device.startConfirmationTimeout();
      for (XdpQueue queue : each.queues) {
        int index = all.size();
        all.add(new QueueDriver(queue, each, counters, queueDrops, () -> newReceiver(index)));
      }
    }
    drivers = all.toArray(QueueDriver[]::new);
    memory = drivers[0].queue().memory();
    memory.fitTransmit(HeaderWriter.HEADROOM_BYTES + engineOptions.maxPayloadBytes());
    deviceState = bond.map(Bond::state).orElse(devices.getFirst().state);
    lastDeviceTick = device.ticks();
    destinations = new Destinations(deviceState.network(), deviceState.link());
    transmitter =
        new Transmitter(memory, drivers[0].queue(), destinations, deviceState, bond.isEmpty());
    trafficMonitor =
        new SocketTrafficMonitor(
            counters,
            socketEngine.counters(),
            queueDrops,
            deviceState,
            memory.frameBytes(),
            this::portNotes);
    socketPoller = new SocketPoller(socketEngine);
    poller = new QueuePoller(socketEngine);
    poller.setDrivers(findActiveDrivers());
  }

  /// The handle of a retained frame has the index of its queue in the upper half.
  private Receiver newReceiver(int index) {
    return new Receiver(
        drivers[index].queue().memory(),
        (long) index << Integer.SIZE,
        ports,
        engineOptions.maxPayloadBytes(),
        counters);
  }

  /// Opens an engine in the calling thread's network namespace.
  ///
  /// @param socketEngine the socket engine. On success, this engine owns and closes it
  /// @param options the buffer sizes. The receive frames are divided among the queues
  /// @throws PortException if AF_XDP is unavailable, with the cause and, if one is known, a fix.
  ///   The caller then still owns `socketEngine`, and nothing else stays open
  public static XdpEngine open(XdpOptions xdp, SocketEngine socketEngine, EngineOptions options) {
    return open(xdp, socketEngine, options, Clock.systemUTC());
  }

  /// Like [#open(XdpOptions, SocketEngine, EngineOptions)], with a clock for report timestamps.
  public static XdpEngine open(
      XdpOptions xdp, SocketEngine socketEngine, EngineOptions options, Clock clock) {
    return create(
        socketEngine,
        options,
        List.of(new EngineDevice(xdp, options, socketEngine::wakeup, clock)),
        Optional.empty());
  }

  /// Opens an engine that receives on the members of a bond, and sends through the kernel.
  ///
  /// @param members the options and the buffer sizes of each member
  /// @throws PortException if AF_XDP is unavailable on all members
  public static XdpEngine openOnBond(
      Link link, Map<XdpOptions, EngineOptions> members, SocketEngine socketEngine) {
    var bond = new Bond(link, members, socketEngine::wakeup);
    return create(
        socketEngine, members.values().iterator().next(), bond.members, Optional.of(bond));
  }

  private static XdpEngine create(
      SocketEngine socketEngine,
      EngineOptions options,
      List<EngineDevice> devices,
      Optional<Bond> bond) {
    try {
      return new XdpEngine(socketEngine, options, devices, bond);
    } catch (RuntimeException e) {
      EngineDevice.leave(devices);
      throw e instanceof KernelException failure
          ? PortException.of("AF_XDP on " + devices.getFirst().device.name(), failure)
          : e;
    }
  }

  @Override
  public PacketPort open(PortOptions portOptions, DatagramHandler handler) {
    if (closed) {
      throw new PortException("port " + portOptions.bind() + " not opened: the engine is closed");
    }
    if (portOptions.bind().port() == SSH_PORT) {
      throw new PortException(
          "port " + portOptions.bind() + " not opened: port 22 is never redirected to AF_XDP",
          "choose another port");
    }
    if (portOptions.reusePort()) {
      PortConflicts.check(portOptions.bind());
    }
    var portCounters = new TrafficCounters(counters);
    var adapter = new SocketHandlerAdapter(handler, trafficMonitor);
    PacketPort socket = socketEngine.open(portOptions, adapter, portCounters);
    int maxPayloadBytes = Math.min(engineOptions.maxPayloadBytes(), socket.maxPayloadBytes());
    var queue = new SendQueue(memory, engineOptions.sendFrames(), maxPayloadBytes, portCounters);
    var port = new XdpPort(this, socket, portOptions, handler, portCounters, queue);
    adapter.setPort(port);
    ports.add(port);
    Arrays.stream(drivers).forEach(QueueDriver::renewCredit);
    try {
      for (EngineDevice each : devices) {
        if (!handler.equals(SendOnly.HANDLER)) {
          each.device.take(port.localEndpoint(), each.queues, portOptions);
        }
      }
    } catch (KernelException e) {
      port.close();
      throw PortException.of("AF_XDP port " + portOptions.bind(), e);
    }
    updateOmittedPorts();
    return port;
  }

  private void updateOmittedPorts() {
    for (XdpPort port : ports.all()) {
      port.setOmitted(device.isOmitted(port.localEndpoint()));
    }
  }

  /// Uses sockets whenever the host's firewall can drop datagrams of one of the ports.
  public void obeyFirewall() {
    Arrays.stream(devices).forEach(each -> each.device.obeyFirewall());
  }

  void setShredFilter(XdpPort port, int shredVersion) {
    for (QueueDriver driver : drivers) {
      driver.setFilterDropCounters(port.counters());
    }
    for (EngineDevice each : devices) {
      each.device.requireShreds(port.localEndpoint().port(), shredVersion);
    }
  }

  void enableTimestamps(XdpPort port) {
    for (EngineDevice each : devices) {
      each.device.enableTimestamps(port.localEndpoint().port());
    }
  }

  /// Stops redirecting datagrams to a port that is being closed, and removes it.
  void onPortClosed(XdpPort port) {
    for (EngineDevice each : devices) {
      if (!port.handler().equals(SendOnly.HANDLER)) {
        each.device.spare(port.localEndpoint(), each.queues);
      }
    }
    ports.remove(port);
  }

  /// Confirms that the host is still reachable, so that the XDP program stays attached after
  /// [XdpOptions#confirmSeconds]. Thread-safe.
  public void confirm() {
    for (EngineDevice each : devices) {
      each.device.confirm();
    }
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
    for (EngineDevice each : devices) {
      if (each.refresh()) {
        applyState();
      }
    }
    if (device.ticks() != lastDeviceTick) {
      tick();
    }
    int work = poller.receive() + send();
    int socketWork = socketPoller.poll(deviceState.carrying());
    // Send replies to socket traffic now, rather than after the next poll of the rings.
    return socketWork == 0 ? work : work + socketWork + send();
  }

  private void applyState() {
    deviceState = bond.map(Bond::state).orElse(devices[0].state);
    transmitter.setDevice(deviceState);
    trafficMonitor.setDevice(deviceState);
    for (QueueDriver driver : drivers) {
      driver.applyState();
    }
    poller.setDrivers(findActiveDrivers());
  }

  int send() {
    int work = 0;
    for (XdpPort port : ports.all()) {
      work += transmitter.offer(port);
    }
    int _ = transmitter.kick();
    transmitter.reclaimCompleted();
    return work;
  }

  private List<QueueDriver> findActiveDrivers() {
    return Arrays.stream(drivers).filter(QueueDriver::isActive).toList();
  }

  private void tick() {
    lastDeviceTick = device.ticks();
    updateOmittedPorts();
    for (QueueDriver driver : poller.drivers()) {
      poller.schedule(driver);
      driver.tick();
    }
    if (trafficMonitor.tick(this::settleOverflow)) {
      device.missing(
          "all datagrams for the open ports of "
              + device.name()
              + " arrive through kernel sockets");
    }
    socketPoller.wasDrained = false;
    if (lastDeviceTick % NEXT_HOP_REPORT_TICKS == 0) {
      device.inUse(nextHopBuffer, destinations.takeUsed(nextHopBuffer));
    }
  }

  private OverflowBalance.Settlement settleOverflow(long socketPackets) {
    return EngineDevice.settleOverflow(devices, socketPackets, socketPoller.wasDrained);
  }

  @Override
  public void await(long timeoutNs) {
    if (closed) {
      return;
    }
    boolean hasUnsentDatagrams = transmitter.hasPending();
    for (XdpPort port : ports.all()) {
      hasUnsentDatagrams |= port.queue().size() > 0;
    }
    if (poller.hasPacket()) {
      return;
    }
    socketPoller.await(hasUnsentDatagrams ? Math.min(timeoutNs, SEND_RETRY_NS) : timeoutNs);
  }

  @Override
  public boolean addDevice(PolledDevice device) {
    return socketEngine.addDevice(device);
  }

  @Override
  public void removeDevice(PolledDevice device) {
    socketEngine.removeDevice(device);
  }

  @Override
  public void wakeup() {
    socketEngine.wakeup();
  }

  @Override
  public void release(long frame) {
    if ((frame & SocketHandlerAdapter.SOCKET_FRAME_TAG) != 0) {
      socketEngine.release(frame & ~SocketHandlerAdapter.SOCKET_FRAME_TAG);
    } else {
      drivers[(int) (frame >>> Integer.SIZE)].queue().memory().receive().release((int) frame);
    }
  }

  @Override
  public BackendReport report() {
    List<Note> notes = new ArrayList<>(bond.map(Bond::notes).orElse(List.of()));
    Arrays.stream(devices)
        .flatMap(each -> each.device.notes().stream())
        .distinct()
        .forEach(notes::add);
    notes.addAll(portNotes());
    trafficMonitor.note().ifPresent(notes::add);
    trafficMonitor.overflowNote().ifPresent(notes::add);
    if (!device.obeysFirewall() && Arrays.stream(ports.all()).anyMatch(XdpPort::allowsAllSenders)) {
      notes.add(XdpReport.FIREWALL_BYPASS);
    }
    return XdpReport.of(List.of(devices), bond, socketEngine, notes);
  }

  private List<Note> portNotes() {
    return Arrays.stream(ports.all())
        .flatMap(port -> device.portNote(port.localEndpoint()).stream())
        .toList();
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
    poller.close();
    EngineDevice.leave(List.of(devices));
    for (QueueDriver driver : drivers) {
      driver.countDrops(driver.queue().statistics());
    }
    socketEngine.close();
  }
}
