package org.vexor.packet.xdp;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.vexor.packet.DropReason;
import org.vexor.packet.FilteringHandler;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.frame.ArrivalClock;
import org.vexor.packet.frame.FrameDatagram;
import org.vexor.packet.frame.OversizedDatagrams;
import org.vexor.packet.xdp.device.ChecksumPolicy;
import org.vexor.packet.xdp.device.DeviceState;
import org.vexor.packet.xdp.device.PacketMemory;
import org.vexor.packet.xdp.device.QueueRings;
import org.vexor.packet.xdp.header.CommonHeaders;
import org.vexor.packet.xdp.header.FrameParser;
import org.vexor.packet.xdp.header.InternetChecksum;

/// Reads packets from the RX ring of an AF_XDP queue, and passes each datagram to the handler of
/// its port. Not thread-safe. Does not allocate.
final class Receiver {
  /// The maximum number of packets that are read from a queue in one duty cycle (one iteration of
  /// the engine's event loop), so that the other queues are served too.
  static final int MAX_PER_CYCLE = 256;

  private final PacketMemory memory;
  private final MemorySegment frames;
  private final PortTable ports;
  private final FrameParser parser = new FrameParser(/* verifyUdpChecksum= */ false);
  private final FrameDatagram datagram;
  private final int maxPayloadBytes;
  private final TrafficCounters engineCounters;

  /// The `System.nanoTime()` at which the current batch was read.
  private long receivedNs;

  /// The position of the next packet in the current batch.
  private int nextIndex;

  /// The position in the current batch up to which the payloads have been prefetched.
  private int prefetchedIndex;

  private int interfaceIndex;
  private boolean acceptsIncompleteChecksums;

  /// Creates a receiver for the ports in `ports`.
  ///
  /// @param frameTag identifies the queue in the handles of retained frames
  /// @param engineCounters counts the drops that cannot be attributed to a port
  Receiver(
      PacketMemory memory,
      long frameTag,
      PortTable ports,
      int maxPayloadBytes,
      TrafficCounters engineCounters) {
    this.memory = memory;
    frames = memory.segment();
    this.ports = ports;
    this.maxPayloadBytes = maxPayloadBytes;
    this.engineCounters = engineCounters;
    datagram = new FrameDatagram(memory.segment(), memory.receive(), frameTag);
  }

  /// Sets the receiving interface, and decides from its driver and XDP mode whether to accept
  /// incomplete UDP checksums.
  ///
  /// @param driver the interface's driver name
  void setDevice(DeviceState device, String driver) {
    // A kernel socket reports the bond, not its member.
    interfaceIndex =
        device
            .network()
            .link(device.link().master())
            .filter(master -> master.kind().equals("bond"))
            .orElse(device.link())
            .index();
    acceptsIncompleteChecksums = !ChecksumPolicy.verifies(driver, device);
  }

  /// Refills the fill ring, and then receives until the RX ring is empty or [#MAX_PER_CYCLE] is
  /// reached. If a handler throws, the remaining packets stay on the RX ring.
  ///
  /// @return the number of packets taken from the RX ring
  int receive(QueueRings rings) {
    // Return the previous cycle's frames to the fill ring only now, so that this work does not
    // delay the replies of that cycle. The fill ring has enough entries for many cycles.
    rings.refill();
    int work = 0;
    while (work < MAX_PER_CYCLE && rings.available(1) > 0) {
      work += receiveBatch(rings, MAX_PER_CYCLE - work);
    }
    return work;
  }

  private int receiveBatch(QueueRings rings, int limit) {
    receivedNs = System.nanoTime();
    datagram.spareFrames(rings.spareFrames());
    int count = rings.beginBatch(limit);
    nextIndex = 0;
    prefetchedIndex = 0;
    try {
      while (nextIndex < count) {
        if (!receiveRun(rings, count)) {
          receiveUncommon(rings);
        }
      }
    } finally {
      rings.endBatch(nextIndex);
      for (XdpPort port : ports.all()) {
        port.publishCounts();
      }
    }
    return count;
  }

  /// Delivers the next packets that have the common headers and the same open port as their
  /// destination, and returns whether there was any.
  private boolean receiveRun(QueueRings rings, int count) {
    int first = nextIndex;
    long address = rings.address(first);
    long addresses = CommonHeaders.addresses(frames, address);
    long udp = CommonHeaders.udpHeader(frames, address, rings.length(first), addresses);
    long target = CommonHeaders.targetLow(addresses);
    int portNumber = CommonHeaders.targetPort(udp);
    XdpPort port = udp == CommonHeaders.UNCOMMON ? null : ports.find(0, target, portNumber);
    if (port == null) {
      return false;
    }
    datagram.target(0, target, interfaceIndex);
    boolean verifiesChecksums = port.verifiesChecksums();
    for (int i = first; i < count && port.isOpen(); i++) {
      address = rings.address(i);
      addresses = CommonHeaders.addresses(frames, address);
      udp = CommonHeaders.udpHeader(frames, address, rings.length(i), addresses);
      if (CommonHeaders.targetPort(udp) != portNumber
          || CommonHeaders.targetLow(addresses) != target) {
        break;
      }
      nextIndex = i + 1;
      datagram.payload(
          memory.frame(address),
          address + CommonHeaders.BYTES,
          CommonHeaders.payloadBytes(udp),
          receivedNs);
      datagram.source(0, CommonHeaders.sourceLow(addresses), CommonHeaders.sourcePort(udp));
      dispatch(rings, port, address, verifiesChecksums && CommonHeaders.hasUdpChecksum(udp));
    }
    return nextIndex > first;
  }

  private void receiveUncommon(QueueRings rings) {
    long address = rings.address(nextIndex);
    if (!parser.parse(frames, address, rings.length(nextIndex++))) {
      engineCounters.dropped(DropReason.RECEIVE_MALFORMED, 1);
      return;
    }
    XdpPort port = ports.find(parser.targetHigh(), parser.targetLow(), parser.targetPort());
    if (port == null) {
      // The XDP program redirects only to open ports, so the port was closed while the packet was
      // on the ring.
      engineCounters.dropped(DropReason.RECEIVE_PORT_CLOSED, 1);
      return;
    }
    datagram.payload(
        memory.frame(address), parser.payloadOffset(), parser.payloadBytes(), receivedNs);
    datagram.source(parser.sourceHigh(), parser.sourceLow(), parser.sourcePort());
    datagram.target(parser.targetHigh(), parser.targetLow(), interfaceIndex);
    dispatch(rings, port, address, port.verifiesChecksums());
  }

  private void dispatch(QueueRings rings, XdpPort port, long address, boolean verifiesChecksum) {
    if (datagram.length() > maxPayloadBytes) {
      OversizedDatagrams.drop(port);
    } else if (!port.admits(datagram.sourceHigh(), datagram.sourceLow())) {
      port.counters().dropped(DropReason.RECEIVE_NOT_ALLOWED, 1);
    } else {
      if (port.hasTimestamps()) {
        long timestampNs = frames.get(ValueLayout.JAVA_LONG_UNALIGNED, address);
        datagram.arrivedAt(ArrivalClock.ifPlausible(timestampNs, receivedNs));
      }
      deliver(rings, port, verifiesChecksum);
    }
  }

  private void deliver(QueueRings rings, XdpPort port, boolean verifiesChecksum) {
    FilteringHandler filter = port.filter();
    if (filter != null && !filter.accepts(port, datagram)) {
      port.countReceived(datagram.length());
    } else if (verifiesChecksum && !hasValidChecksum(rings)) {
      port.counters().dropped(DropReason.RECEIVE_MALFORMED, 1);
    } else {
      port.countReceived(datagram.length());
      port.rememberReplyAddress(datagram);
      if (filter == null) {
        port.handler().onDatagram(port, datagram);
      } else {
        filter.onAccepted(port, datagram);
      }
    }
  }

  private boolean hasValidChecksum(QueueRings rings) {
    // Not earlier, so that a batch which the filter drops does not pay for it.
    if (nextIndex > prefetchedIndex && datagram.length() > QueueRings.PREFETCHED_BYTES) {
      prefetchedIndex = rings.prefetchPayloads(nextIndex - 1);
    }
    long addressSum =
        InternetChecksum.ofAddress(datagram.sourceHigh(), datagram.sourceLow())
            + InternetChecksum.ofAddress(datagram.targetHigh(), datagram.targetLow());
    return InternetChecksum.isValidUdp(
        frames, datagram.offset(), datagram.length(), addressSum, acceptsIncompleteChecksums);
  }
}
