package org.vexor.packet.xdp;

import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;
import org.vexor.linux.netlink.OwnAddress;
import org.vexor.packet.Datagram;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.Endpoint;
import org.vexor.packet.FilteringHandler;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.PortSetting;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.frame.LocalAddressCache;
import org.vexor.packet.xdp.device.DeviceState;
import org.vexor.packet.xdp.header.HeaderWriter;

/// A UDP port of an [XdpEngine]. A kernel socket reserves the port number and serves as the
/// fallback path.
///
/// An IP address is passed as its upper and lower 64 bits, `high` and `low`. `fromHigh` and
/// `fromLow` are the source address of an outgoing datagram, and are both 0 if it is unspecified.
final class XdpPort implements PacketPort {
  private final XdpEngine engine;
  private final PacketPort socket;
  private final Endpoint local;
  private final PortOptions options;
  private final DatagramHandler handler;
  private final @Nullable FilteringHandler filter;
  private final TrafficCounters counters;
  private final SendQueue queue;
  private final MemorySegment frames;
  private final HeaderWriter headerWriter;
  private final boolean hasSpecificAddress;
  private final boolean allowsAllSenders;

  /// The local address that each recent peer sent to, if this port is bound to the wildcard
  /// address.
  private final LocalAddressCache replyAddresses;

  /// The version of the [DeviceState] that was last passed to [#updateDevice], or -1 before the
  /// first call.
  private long deviceStateVersion = -1;

  private boolean canUseXdp;
  private boolean isOmitted;
  private boolean hasTimestamps;

  /// The number of datagrams received since the last [#publishCounts].
  private int unpublishedDatagrams;

  private long unpublishedBytes;
  private volatile boolean open = true;
  private volatile boolean verifiesChecksums = true;

  XdpPort(
      XdpEngine engine,
      PacketPort socket,
      PortOptions options,
      DatagramHandler handler,
      TrafficCounters counters,
      SendQueue queue) {
    this.engine = engine;
    this.socket = socket;
    this.options = options;
    allowsAllSenders = options.senders().isEmpty();
    this.handler = handler;
    filter = handler instanceof FilteringHandler filtering ? filtering : null;
    this.counters = counters;
    this.queue = queue;
    frames = engine.memory().segment();
    local = socket.localEndpoint();
    hasSpecificAddress = !local.isAnyLocal();
    replyAddresses = hasSpecificAddress ? LocalAddressCache.NONE : LocalAddressCache.create();
    headerWriter = new HeaderWriter(hasSpecificAddress, local.high(), local.low(), local.port());
  }

  /// Returns whether this port receives datagrams that are sent to the given local address. The
  /// caller has already matched the port number.
  boolean matches(long high, long low) {
    return hasSpecificAddress
        ? low == local.low() && high == local.high()
        : Endpoint.isIpv4(high, low) == local.isIpv4();
  }

  /// Returns whether all senders are allowed.
  boolean allowsAllSenders() {
    return allowsAllSenders;
  }

  /// Returns whether this port's allowlist permits the given source address. The check in the XDP
  /// program is not sufficient: the program allows all senders if ports with the same number have
  /// different allowlists.
  boolean admits(long high, long low) {
    return allowsAllSenders || options.admits(high, low);
  }

  /// Remembers the local address that a peer sent a datagram to, as the source address for replies.
  /// Does nothing if this port is bound to a specific address.
  void rememberReplyAddress(Datagram datagram) {
    if (hasSpecificAddress) {
      return;
    }
    replyAddresses.note(
        datagram.sourceHigh(),
        datagram.sourceLow(),
        datagram.sourcePort(),
        datagram.targetHigh(),
        datagram.targetLow());
  }

  /// Adds a received datagram to the counts that [#publishCounts] publishes later.
  void countReceived(int bytes) {
    unpublishedDatagrams++;
    unpublishedBytes += bytes;
  }

  /// Adds the accumulated counts to the port's counters. It is called once per batch rather than
  /// per datagram, because writing a cache line that other threads read is slow.
  void publishCounts() {
    if (unpublishedDatagrams > 0) {
      counters.received(unpublishedDatagrams, unpublishedBytes);
      unpublishedDatagrams = 0;
      unpublishedBytes = 0;
    }
  }

  /// Determines whether the port may send through AF_XDP. It may if it is bound to the wildcard
  /// address, an address of the interface, or a [service address][DeviceState#isServiceAddress].
  void updateDevice(DeviceState device) {
    deviceStateVersion = device.version();
    canUseXdp = !hasSpecificAddress;
    for (int i = 0; !canUseXdp && i < device.network().addresses().size(); i++) {
      OwnAddress localAddress = device.network().addresses().get(i);
      canUseXdp =
          localAddress.low() == local.low()
              && localAddress.high() == local.high()
              && (localAddress.interfaceIndex() == device.link().index()
                  || device.isServiceAddress(localAddress));
    }
  }

  /// Returns whether the device's state has changed since the last call of [#updateDevice].
  boolean isDeviceStale(DeviceState device) {
    return deviceStateVersion != device.version();
  }

  /// Returns whether the port may send through AF_XDP.
  boolean canUseXdp() {
    return canUseXdp && !isOmitted;
  }

  /// An omitted port sends through its socket, so that the firewall's output rules apply, and its
  /// connection tracking admits the replies.
  void setOmitted(boolean omitted) {
    isOmitted = omitted;
  }

  /// Returns whether the port's address family is IPv4 if `ipv4` is true, or IPv6 if it is false.
  boolean hasFamily(boolean ipv4) {
    return ipv4 == local.isIpv4();
  }

  /// Returns the kernel socket port that serves as the fallback path.
  PacketPort socket() {
    return socket;
  }

  DatagramHandler handler() {
    return handler;
  }

  /// Returns the handler if it is a [FilteringHandler].
  @Nullable FilteringHandler filter() {
    return filter;
  }

  SendQueue queue() {
    return queue;
  }

  HeaderWriter headerWriter() {
    return headerWriter;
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
    if (queue.needsLargeFrame(lengthBytes)) {
      // The engine has one large frame, which is free once a kernel socket has its datagram.
      int _ = engine.send();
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
    int entry = replyAddresses.find(high, low, port);
    if (hasSpecificAddress) {
      queue.commit(lengthBytes, high, low, port, local.high(), local.low());
    } else if (entry == LocalAddressCache.UNKNOWN) {
      queue.commit(lengthBytes, high, low, port, 0, 0);
    } else {
      queue.commit(
          lengthBytes, high, low, port, replyAddresses.high(entry), replyAddresses.low(entry));
    }
  }

  @Override
  public void commit(int lengthBytes, long high, long low, int port, long fromHigh, long fromLow) {
    if (hasSpecificAddress || (fromHigh | fromLow) == 0) {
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
    return queue.size() + socket.queued();
  }

  /// Connects only the kernel socket. Datagrams from other peers that arrive through AF_XDP are
  /// still delivered.
  @Override
  public boolean connect(Endpoint peer) {
    return socket.connect(peer);
  }

  @Override
  public void disconnect() {
    socket.disconnect();
  }

  /// Sets a socket option. Most options apply only to the kernel socket, which sends all broadcast
  /// and multicast traffic.
  @Override
  public boolean set(PortSetting setting, int value) {
    return switch (setting) {
      // Unsupported: the socket does not see the datagrams that AF_XDP sends.
      case REPORT_UNDELIVERED -> false;
      case TRAFFIC_CLASS -> {
        boolean applied = socket.set(setting, value);
        if (applied) {
          headerWriter.trafficClass(value);
        }
        yield applied;
      }
      case UNFRAGMENTED -> {
        boolean applied = socket.set(setting, value);
        if (applied) {
          headerWriter.setUnfragmented(value != 0);
        }
        yield applied;
      }
      // Unsupported: firewall marks are for policy routing, which AF_XDP bypasses.
      case MARK -> false;
      case BROADCAST, MULTICAST_INTERFACE, MULTICAST_HOPS, MULTICAST_LOOPBACK ->
          socket.set(setting, value);
    };
  }

  @Override
  public boolean enableTimestamps() {
    engine.enableTimestamps(this);
    hasTimestamps = true;
    return socket.enableTimestamps();
  }

  @Override
  public void skipChecksums() {
    verifiesChecksums = false;
  }

  boolean verifiesChecksums() {
    return verifiesChecksums;
  }

  boolean hasTimestamps() {
    return hasTimestamps;
  }

  @Override
  public boolean requireShreds(int shredVersion) {
    engine.setShredFilter(this, shredVersion);
    return true;
  }

  @Override
  public boolean join(Endpoint group, int interfaceIndex) {
    return socket.join(group, interfaceIndex);
  }

  @Override
  public boolean leave(Endpoint group, int interfaceIndex) {
    return socket.leave(group, interfaceIndex);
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
    publishCounts();
    queue.dropAll();
    engine.onPortClosed(this);
    socket.close();
  }
}
