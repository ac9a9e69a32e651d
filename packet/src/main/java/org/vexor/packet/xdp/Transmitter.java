package org.vexor.packet.xdp;

import java.lang.foreign.MemorySegment;
import org.vexor.linux.Errno;
import org.vexor.packet.PacketPort;
import org.vexor.packet.xdp.device.DeviceState;
import org.vexor.packet.xdp.device.PacketMemory;
import org.vexor.packet.xdp.device.QueueRings;
import org.vexor.packet.xdp.device.QueueSession;
import org.vexor.packet.xdp.device.XdpQueue;
import org.vexor.packet.xdp.header.FrameHeader;
import org.vexor.packet.xdp.header.HeaderWriter;
import org.vexor.packet.xdp.route.Destination;
import org.vexor.packet.xdp.route.Destinations;

/// Sends the ports' committed datagrams. A datagram goes through the TX ring of the engine's first
/// queue if AF_XDP is active and usable for its port, its next hop is resolved, it fits the path
/// and a frame, and no older datagram is queued on the port's kernel socket. The kernel socket
/// sends all others. Not thread-safe. Does not allocate.
final class Transmitter {
  /// If fewer transmit frames than this are free, [#replenish] reclaims completed ones.
  private static final int MIN_FREE_FRAMES = 32;

  private final PacketMemory memory;
  private final MemorySegment segment;
  private final XdpQueue queue;
  private final boolean usesRing;
  private final Destinations destinations;

  /// The latest state of the interface. Its `carrying()` is true while AF_XDP is active.
  private DeviceState device;

  /// @param usesRing false to send everything through the kernel sockets
  Transmitter(
      PacketMemory memory,
      XdpQueue queue,
      Destinations destinations,
      DeviceState device,
      boolean usesRing) {
    this.usesRing = usesRing;
    this.memory = memory;
    this.segment = memory.segment();
    this.queue = queue;
    this.destinations = destinations;
    this.device = device;
  }

  /// Sets the current device state.
  void setDevice(DeviceState newState) {
    device = newState;
    destinations.use(newState.network(), newState.link());
  }

  /// Reclaims the frames of completed transmissions if few transmit frames are free.
  void replenish() {
    if (memory.transmitAvailable() < MIN_FREE_FRAMES && isBound()) {
      int _ = queue.session().get().rings().complete();
    }
  }

  /// Submits a port's datagrams, and asks the kernel to transmit them.
  ///
  /// @return the number of datagrams that the TX ring or the kernel socket accepted
  int flush(XdpPort port) {
    int sent = offer(port);
    kick();
    return sent;
  }

  /// Submits a port's datagrams to the TX ring or the kernel socket. The caller must then call
  /// [#kick].
  ///
  /// @return the number of datagrams that the TX ring or the kernel socket accepted
  int offer(XdpPort port) {
    if (port.queue().size() == 0) {
      return port.socket().queued() > 0 ? port.socket().flush() : 0;
    }
    if (port.isDeviceStale(device)) {
      port.updateDevice(device);
    }
    return isBound() ? sendViaXdp(port, queue.session().get().rings()) : sendViaSocket(port);
  }

  /// Returns whether there is an AF_XDP socket for sending that is bound to the interface.
  private boolean isBound() {
    return usesRing
        && queue.session().isPresent()
        && queue.session().get().state() == QueueSession.State.BOUND;
  }

  private int sendViaXdp(XdpPort port, QueueRings rings) {
    SendQueue sendQueue = port.queue();
    PacketPort socket = port.socket();
    int sent = 0;
    int copiedToSocket = 0;
    while (sendQueue.size() > 0) {
      int ringSpace = rings.room(sendQueue.size());
      int xdpCount = 0;
      int dequeued = 0;
      long bytes = 0;
      // To preserve order, avoid AF_XDP while the socket has queued datagrams: they are older, and
      // may have the same destination.
      boolean useXdp = device.carrying() && port.canUseXdp() && socket.queued() == 0;
      while (dequeued < sendQueue.size()) {
        int slot = sendQueue.slot(dequeued);
        int length = sendQueue.length(slot);
        Destination destination =
            destinations.find(
                sendQueue.high(slot),
                sendQueue.low(slot),
                sendQueue.fromHigh(slot),
                sendQueue.fromLow(slot));
        if (useXdp
            && destination.takes(length, port.headerWriter().isUnfragmented())
            && !memory.isLargeFrame(sendQueue.frame(slot))
            && sendQueue.port(slot) != 0
            && port.hasFamily(destination.header().isIpv4())) {
          if (xdpCount == ringSpace) {
            break;
          }
          putOnTxRing(
              rings, xdpCount++, sendQueue, slot, port.headerWriter(), destination.header());
          bytes += length;
        } else if (copyToSocket(sendQueue, slot, socket)) {
          copiedToSocket++;
          useXdp = false;
        } else {
          break;
        }
        dequeued++;
      }
      if (xdpCount > 0) {
        rings.submit(xdpCount);
        port.counters().sent(xdpCount, bytes);
        sent += xdpCount;
      }
      sendQueue.pop(dequeued);
      if (copiedToSocket > 0) {
        // Transmit the TX ring before flushing the socket, to preserve order: its frames are older,
        // and may have the same destination.
        int _ = kick();
        int accepted = socket.flush();
        sent += accepted;
        copiedToSocket = 0;
      }
      if (dequeued == 0 && kick() == 0) {
        break;
      }
    }
    return sent;
  }

  private void putOnTxRing(
      QueueRings rings,
      int index,
      SendQueue sendQueue,
      int slot,
      HeaderWriter writer,
      FrameHeader header) {
    int frame = sendQueue.frame(slot);
    int length = sendQueue.length(slot);
    long payloadOffset = memory.offset(frame) + HeaderWriter.HEADROOM_BYTES;
    writer.write(segment, payloadOffset, length, header, sendQueue.port(slot));
    int headerBytes = HeaderWriter.frameBytes(header.isIpv4());
    rings.put(index, frame, payloadOffset - headerBytes, headerBytes + length);
  }

  private int sendViaSocket(XdpPort port) {
    SendQueue sendQueue = port.queue();
    int sent = 0;
    while (sendQueue.size() > 0) {
      int dequeued = 0;
      while (dequeued < sendQueue.size()
          && copyToSocket(sendQueue, sendQueue.slot(dequeued), port.socket())) {
        dequeued++;
      }
      sendQueue.pop(dequeued);
      int accepted = port.socket().flush();
      sent += accepted;
      if (accepted == 0 && dequeued == 0) {
        break;
      }
    }
    return sent;
  }

  /// Copies a datagram to the kernel socket's send queue, and frees its frame. The datagram is
  /// discarded if the socket is closed or rejects its size.
  ///
  /// @return false if the socket's send queue is full, in which case the datagram keeps its frame
  private boolean copyToSocket(SendQueue sendQueue, int slot, PacketPort socket) {
    int length = sendQueue.length(slot);
    long offset = socket.reserve(length);
    if (offset == PacketPort.FULL) {
      return false;
    }
    int frame = sendQueue.frame(slot);
    if (offset >= 0) {
      long payloadOffset = memory.offset(frame) + HeaderWriter.HEADROOM_BYTES;
      MemorySegment.copy(segment, payloadOffset, socket.sendSegment(), offset, length);
      socket.commit(
          length,
          sendQueue.high(slot),
          sendQueue.low(slot),
          sendQueue.port(slot),
          sendQueue.fromHigh(slot),
          sendQueue.fromLow(slot));
    }
    memory.giveTransmit(frame);
    return true;
  }

  /// Asks the kernel to transmit the frames on the TX ring.
  ///
  /// @return the number of frames that the kernel consumed
  int kick() {
    if (!isBound()) {
      return 0;
    }
    QueueSession session = queue.session().get();
    QueueRings rings = session.rings();
    if (rings.sending() == 0) {
      return 0;
    }
    int pendingBefore = rings.pending();
    int stillPending = pendingBefore;
    while (stillPending > 0) {
      int errno = -session.kick();
      int _ = rings.complete();
      int pendingNow = rings.pending();
      boolean shouldRetry = errno == Errno.EAGAIN && pendingNow < stillPending;
      stillPending = pendingNow;
      if (!shouldRetry) {
        break;
      }
    }
    return pendingBefore - stillPending;
  }

  /// Reclaims the frames of completed transmissions. The engine calls this only after it has sent
  /// the datagrams of an event loop iteration, because other cores write to the completion ring and
  /// reading it is likely to miss the cache.
  void reclaimCompleted() {
    if (isBound()) {
      int _ = queue.session().get().rings().complete();
    }
  }

  /// Returns whether AF_XDP is active and the TX ring holds frames that need another [#kick].
  boolean hasPending() {
    return device.carrying()
        && isBound()
        && queue.session().get().rings().sending() > 0
        && queue.session().get().rings().pending() > 0;
  }
}
