package org.vexor.packet.xdp;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.jspecify.annotations.Nullable;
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
final class Receiver implements QueueRings.Arrival {
  /// The maximum number of packets per batch. The ring indexes are published once per batch.
  private static final int BATCH_SIZE = 64;

  /// No further batch is read from a queue once this many packets have been read from it in one
  /// duty cycle (one iteration of the engine's event loop), so that the other queues are served
  /// too.
  static final int MAX_PER_CYCLE = 256;

  private final MemorySegment frames;
  private final PortTable ports;
  private final CommonHeaders common = new CommonHeaders(BATCH_SIZE);
  private final FrameParser parser = new FrameParser(/* verifyUdpChecksum= */ false);
  private final FrameDatagram datagram;
  private final int maxPayloadBytes;
  private final TrafficCounters engineCounters;

  /// The `System.nanoTime()` at which the current batch was read.
  private long receivedNs;

  /// The position of the next packet in the current batch.
  private int nextIndex;

  /// The rings of the current batch.
  private @Nullable QueueRings rings;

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
    this.rings = rings;
    int work = 0;
    while (work < MAX_PER_CYCLE && rings.available(1) > 0) {
      receivedNs = System.nanoTime();
      try {
        work += rings.receive(BATCH_SIZE, this);
      } finally {
        for (XdpPort port : ports.all()) {
          port.publishCounts();
        }
      }
    }
    return work;
  }

  @Override
  public void onBatch(long[] addresses, int[] lengths, int count) {
    common.parse(frames, addresses, lengths, count);
    nextIndex = 0;
    prefetchedIndex = 0;
  }

  @Override
  public void onPacket(int frame, long address, int length) {
    int index = nextIndex++;
    if (common.isValid(index)) {
      datagram.payload(
          frame, address + CommonHeaders.BYTES, common.payloadBytes(index), receivedNs);
      datagram.source(0, common.sourceLow(index), common.sourcePort(index));
      datagram.target(0, common.targetLow(index), interfaceIndex);
      dispatch(address, common.targetPort(index), common.hasUdpChecksum(index));
    } else {
      onUncommonPacket(frame, address, length);
    }
  }

  private void onUncommonPacket(int frame, long address, int length) {
    if (parser.parse(frames, address, length)) {
      datagram.payload(frame, parser.payloadOffset(), parser.payloadBytes(), receivedNs);
      datagram.source(parser.sourceHigh(), parser.sourceLow(), parser.sourcePort());
      datagram.target(parser.targetHigh(), parser.targetLow(), interfaceIndex);
      dispatch(address, parser.targetPort(), /* mayHaveChecksum= */ true);
    } else {
      engineCounters.dropped(DropReason.RECEIVE_MALFORMED, 1);
    }
  }

  private void dispatch(long address, int portNumber, boolean mayHaveChecksum) {
    XdpPort port = ports.find(datagram.targetHigh(), datagram.targetLow(), portNumber);
    if (port == null) {
      // The XDP program redirects only to open ports, so the port was closed while the packet was
      // on the ring.
      engineCounters.dropped(DropReason.RECEIVE_PORT_CLOSED, 1);
    } else if (datagram.length() > maxPayloadBytes) {
      OversizedDatagrams.drop(port);
    } else if (!port.admits(datagram.sourceHigh(), datagram.sourceLow())) {
      port.counters().dropped(DropReason.RECEIVE_NOT_ALLOWED, 1);
    } else {
      if (port.hasTimestamps()) {
        long timestampNs = frames.get(ValueLayout.JAVA_LONG_UNALIGNED, address);
        datagram.arrivedAt(ArrivalClock.ifPlausible(timestampNs, receivedNs));
      }
      deliver(port, mayHaveChecksum);
    }
  }

  private void deliver(XdpPort port, boolean mayHaveChecksum) {
    FilteringHandler filter = port.filter();
    if (filter != null && !filter.accepts(port, datagram)) {
      port.countReceived(datagram.length());
    } else if (mayHaveChecksum && !hasValidChecksum()) {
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

  private boolean hasValidChecksum() {
    // Not earlier, so that a batch which the filter drops does not pay for it.
    if (nextIndex > prefetchedIndex
        && datagram.length() > QueueRings.PREFETCHED_BYTES
        && rings != null) {
      prefetchedIndex = rings.prefetchPayloads(nextIndex - 1);
    }
    long addressSum =
        InternetChecksum.ofAddress(datagram.sourceHigh(), datagram.sourceLow())
            + InternetChecksum.ofAddress(datagram.targetHigh(), datagram.targetLow());
    return InternetChecksum.isValidUdp(
        frames, datagram.offset(), datagram.length(), addressSum, acceptsIncompleteChecksums);
  }
}
