package org.vexor.packet.xdp;

import java.lang.foreign.MemorySegment;
import org.vexor.linux.netlink.OwnAddress;
import org.vexor.packet.Datagram;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.PortSetting;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.frame.AskedAddresses;
import org.vexor.packet.xdp.device.DeviceState;
import org.vexor.packet.xdp.header.HeaderWriter;

/// A port of an [XdpEngine]: a kernel socket that holds the number, and the way past it.
final class XdpPort implements PacketPort {
  private final XdpEngine engine;
  private final PacketPort beneath;
  private final Endpoint local;
  private final PortOptions options;
  private final DatagramHandler handler;
  private final TrafficCounters counters;
  private final SendQueue queue;
  private final MemorySegment frames;
  private final HeaderWriter writer;
  private final boolean bound;
  private final boolean isForAll;
  private final AskedAddresses asked;
  private long seen = -1;
  private boolean framing;
  private int received;
  private long receivedBytes;
  private volatile boolean open = true;

  XdpPort(
      XdpEngine engine,
      PacketPort beneath,
      PortOptions options,
      DatagramHandler handler,
      TrafficCounters counters,
      SendQueue queue) {
    this.engine = engine;
    this.beneath = beneath;
    this.options = options;
    isForAll = options.senders().isEmpty();
    this.handler = handler;
    this.counters = counters;
    this.queue = queue;
    frames = engine.memory().segment();
    local = beneath.localEndpoint();
    bound = !local.isAnyLocal();
    asked = bound ? AskedAddresses.NONE : AskedAddresses.create();
    writer = new HeaderWriter(bound, local.high(), local.low(), local.port());
  }

  /// Whether a datagram to an address of this host, and to this port's number, is its.
  boolean takes(long high, long low) {
    return bound
        ? low == local.low() && high == local.high()
        : Endpoint.isIpv4(high, low) == local.isIpv4();
  }

  /// Whether it takes everybody's datagrams.
  boolean isForAll() {
    return isForAll;
  }

  /// Whether a datagram of that sender is taken: the program may let pass what only ports can tell
  /// apart.
  boolean admits(long high, long low) {
    return isForAll || options.admits(high, low);
  }

  /// Remembers at which of the host's own addresses a peer asked.
  void asked(Datagram datagram) {
    if (bound) {
      return;
    }
    asked.note(
        datagram.sourceHigh(),
        datagram.sourceLow(),
        datagram.sourcePort(),
        datagram.targetHigh(),
        datagram.targetLow());
  }

  /// Notes a datagram of a batch; [#settle] counts it.
  void received(int bytes) {
    received++;
    receivedBytes += bytes;
  }

  /// Counts what was noted: once for a batch, as every count is a write that others see.
  void settle() {
    if (received > 0) {
      counters.received(received, receivedBytes);
      received = 0;
      receivedBytes = 0;
    }
  }

  /// Looks whether frames may carry its address as source: an address of the interface, or none of
  /// its own.
  void see(DeviceState device) {
    seen = device.version();
    framing = !bound;
    for (int i = 0; !framing && i < device.network().addresses().size(); i++) {
      OwnAddress own = device.network().addresses().get(i);
      framing =
          own.low() == local.low()
              && own.high() == local.high()
              && (own.interfaceIndex() == device.link().index() || device.isServiceAddress(own));
    }
  }

  /// Whether [#see] is to be called.
  boolean isBehind(DeviceState device) {
    return seen != device.version();
  }

  /// Whether frames of this port may go out by the interface.
  boolean framing() {
    return framing;
  }

  /// Whether frames of this port may go to a destination of that family.
  boolean sends(boolean ipv4) {
    return ipv4 == local.isIpv4();
  }

  PacketPort beneath() {
    return beneath;
  }

  DatagramHandler handler() {
    return handler;
  }

  SendQueue queue() {
    return queue;
  }

  HeaderWriter writer() {
    return writer;
  }

  @Override
  public Endpoint localEndpoint() {
    return local;
  }

  @Override
  public int maxPayloadBytes() {
    return queue.maxPayloadBytes();
  }

  @Override
  public long reserve(int lengthBytes) {
    if (!open) {
      return CLOSED;
    }
    engine.transmitter().replenish();
    return queue.reserve(lengthBytes);
  }

  @Override
  public MemorySegment sendSegment() {
    return frames;
  }

  @Override
  public void commit(int lengthBytes, long high, long low, int port) {
    int place = asked.find(high, low, port);
    if (bound) {
      queue.commit(lengthBytes, high, low, port, local.high(), local.low());
    } else if (place == AskedAddresses.UNKNOWN) {
      queue.commit(lengthBytes, high, low, port, 0, 0);
    } else {
      queue.commit(lengthBytes, high, low, port, asked.high(place), asked.low(place));
    }
  }

  @Override
  public void commit(int lengthBytes, long high, long low, int port, long fromHigh, long fromLow) {
    if (bound || (fromHigh | fromLow) == 0) {
      commit(lengthBytes, high, low, port);
    } else {
      queue.commit(lengthBytes, high, low, port, fromHigh, fromLow);
    }
  }

  @Override
  public void cancel() {
    queue.cancel();
  }

  @Override
  public int flush() {
    return open ? engine.transmitter().flush(this) : 0;
  }

  @Override
  public int queued() {
    return queue.size() + beneath.queued();
  }

  /// Holds for what the kernel receives for this port; frames of others that come by AF_XDP are
  /// delivered all the same.
  @Override
  public boolean connect(Endpoint peer) {
    return beneath.connect(peer);
  }

  @Override
  public void disconnect() {
    beneath.disconnect();
  }

  /// Those of what the kernel sends for this port alone: broadcast and multicast always are.
  @Override
  public boolean set(PortSetting setting, int value) {
    return switch (setting) {
      // Of errors that the port beneath knows nothing of.
      case REPORT_UNDELIVERED -> false;
      case TRAFFIC_CLASS -> {
        boolean both = beneath.set(setting, value);
        if (both) {
          writer.trafficClass(value);
        }
        yield both;
      }
      // Headers that are written here say so anyway.
      case UNFRAGMENTED -> value != 0 && beneath.set(setting, value);
      // AF_XDP bypasses policy routing.
      case MARK -> false;
      case BROADCAST, MULTICAST_INTERFACE, MULTICAST_HOPS, MULTICAST_LOOPBACK ->
          beneath.set(setting, value);
    };
  }

  @Override
  public boolean requireShreds(int shredVersion) {
    engine.requireShreds(this, shredVersion);
    return true;
  }

  @Override
  public boolean join(Endpoint group, int interfaceIndex) {
    return beneath.join(group, interfaceIndex);
  }

  @Override
  public boolean leave(Endpoint group, int interfaceIndex) {
    return beneath.leave(group, interfaceIndex);
  }

  @Override
  public TrafficCounters counters() {
    return counters;
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  @Override
  public void close() {
    if (!open) {
      return;
    }
    int _ = flush();
    open = false;
    settle();
    queue.abandon();
    engine.closed(this);
    beneath.close();
  }
}
