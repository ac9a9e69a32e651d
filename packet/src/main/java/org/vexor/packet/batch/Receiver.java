package org.vexor.packet.batch;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Optional;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.MappedMemory;
import org.vexor.linux.socket.PacketInfo;
import org.vexor.linux.socket.ReceiveBatch;
import org.vexor.packet.DropReason;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.frame.ArrivalClock;
import org.vexor.packet.frame.FrameDatagram;
import org.vexor.packet.frame.OversizedDatagrams;
import org.vexor.packet.frame.ReceiveFramePool;
import org.vexor.packet.socket.SocketPort;

/// Receives datagrams with recvmmsg for all ports of an engine in turn, and passes them to the
/// ports' handlers.
///
/// The buffers that handlers read are called frames, and are identified by their index. A
/// [ReceiveFramePool] tracks which of them are free: `take` allocates a frame, and `give` frees it
/// unless a handler has retained it for later use.
///
/// A slot is one entry of the recvmmsg array. It normally receives one message, which is one
/// datagram, directly into a frame. On a port with generic receive offload (UDP_GRO), a message can
/// hold several datagrams. Such messages are received into separate, larger buffers, from which
/// each datagram is copied into a frame.
final class Receiver {
  /// The maximum number of messages per recvmmsg call. At this size, the overhead of the system
  /// call is small compared with the cost of the kernel's UDP stack.
  private static final int BATCH_SIZE = 64;

  /// Once a port has received this many datagrams in one call of [#receive], no further batch is
  /// read from it, so that it cannot starve the other ports.
  private static final int MAX_DATAGRAMS_PER_CALL = 256;

  private static final int CACHE_LINE_BYTES = 64;

  /// The maximum number of messages per recvmmsg call on a port with UDP_GRO.
  private static final int GRO_BATCH_SIZE = 32;

  /// The size of the buffer for one UDP_GRO message, which holds up to 64 KiB. The extra cache line
  /// keeps the buffers from all starting in the same CPU cache set.
  private static final int GRO_BUFFER_BYTES = 64 * 1024 + CACHE_LINE_BYTES;

  private final ReceiveFramePool framePool;

  /// The memory of all frames. Frame `i` starts at offset `i * frameBytes`.
  private final MemorySegment frames;

  private final ReceiveBatch batch;

  /// The reused view through which a handler reads the current datagram.
  private final FrameDatagram datagram;

  private final PacketInfo packetInfo = new PacketInfo();
  private final int frameBytes;
  private final int maxPayloadBytes;

  /// The batch that all ports with UDP_GRO share. It is created on first use.
  private Optional<ReceiveBatch> groBatch = Optional.empty();

  /// The frame that each message slot of the batch receives into, or [ReceiveFramePool#NONE] if the
  /// slot has no frame.
  private final int[] slotFrames;

  /// The number of leading slots that were given a frame. A slot whose datagram has been delivered
  /// holds [ReceiveFramePool#NONE] until [#refillSlots] runs.
  private int filledSlots;

  /// Whether any of the first [#filledSlots] slots has been emptied by a delivery.
  private boolean hasEmptySlots;

  /// The port on which the current batch was received.
  private Optional<SocketPort> batchPort = Optional.empty();

  /// Iterates over the datagrams of the current batch, which is the one that was received last.
  private final SegmentCursor cursor;

  /// The time at which the current batch was received.
  private long receivedNs;

  Receiver(EngineOptions options) {
    int frameCount = options.receiveFrames();
    int nonRetainableFrames = Math.max(1, frameCount / 8);
    framePool = new ReceiveFramePool(frameCount, nonRetainableFrames);
    // An odd number of cache lines keeps the frames from all starting in the same CPU cache set.
    frameBytes = (Math.ceilDiv(options.maxPayloadBytes(), CACHE_LINE_BYTES) | 1) * CACHE_LINE_BYTES;
    // An automatic arena lets retained frames outlive the engine. Frames are reused in LIFO order,
    // so most are never touched and use no physical memory.
    frames = MappedMemory.mapFrames(Arena.ofAuto(), frameCount, frameBytes);
    slotFrames = new int[Math.min(BATCH_SIZE, frameCount)];
    Arrays.fill(slotFrames, ReceiveFramePool.NONE);
    batch = new ReceiveBatch(Arena.ofAuto(), slotFrames.length, frames, options.maxPayloadBytes());
    maxPayloadBytes = options.maxPayloadBytes();
    cursor = new SegmentCursor(batch);
    datagram = new FrameDatagram(frames, framePool);
  }

  ReceiveFramePool framePool() {
    return framePool;
  }

  /// Returns whether a handler's exception left datagrams undelivered.
  boolean hasUndelivered() {
    return cursor.hasNext();
  }

  /// Delivers the datagrams that a handler's exception left undelivered, and returns their number.
  int resumeDelivery() {
    return deliver();
  }

  /// Receives and delivers the datagrams of a port until its socket is drained or reports an error,
  /// the port is closed, or [#MAX_DATAGRAMS_PER_CALL] is reached.
  ///
  /// @return the number of datagrams processed, including those that were dropped
  int receive(SocketPort socketPort) {
    int work = 0;
    while (socketPort.isOpen() && work < MAX_DATAGRAMS_PER_CALL) {
      boolean gro = socketPort.usesGro();
      ReceiveBatch receiveBatch = gro ? groBatch() : batch;
      int capacity = gro ? GRO_BATCH_SIZE : refillSlots();
      // The number of messages, or a negated errno. Without a free frame, act as if the socket were
      // empty.
      int received =
          capacity == 0 ? -Errno.EAGAIN : receiveBatch.receive(socketPort.number(), capacity);
      if (received <= 0) {
        handleError(-received, socketPort);
        return work;
      }
      if (batchPort.isEmpty() || batchPort.get() != socketPort) {
        batchPort = Optional.of(socketPort);
      }
      cursor.reset(receiveBatch, received, gro);
      receivedNs = System.nanoTime();
      // Count the datagrams that the kernel dropped. The socket's drop counter (SO_RXQ_OVFL) is
      // cumulative, so its value in the last message covers the batch.
      socketPort.countLost(receiveBatch.dropped(received - 1));
      work += deliver();
      if (received < capacity) {
        return work;
      }
    }
    return work;
  }

  private ReceiveBatch groBatch() {
    if (groBatch.isEmpty()) {
      MemorySegment buffers =
          MappedMemory.mapOnDemand(Arena.ofAuto(), (long) GRO_BATCH_SIZE * GRO_BUFFER_BYTES);
      var newBatch = new ReceiveBatch(Arena.ofAuto(), GRO_BATCH_SIZE, buffers, GRO_BUFFER_BYTES);
      for (int i = 0; i < GRO_BATCH_SIZE; i++) {
        newBatch.point(i, (long) i * GRO_BUFFER_BYTES);
      }
      groBatch = Optional.of(newBatch);
    }
    return groBatch.get();
  }

  /// Drops the undelivered datagrams of the current batch if it was received on this port, which
  /// has been closed.
  void dropUndelivered(SocketPort closedPort) {
    if (batchPort.isPresent() && batchPort.get() == closedPort) {
      if (cursor.hasNext()) {
        closedPort.counters().dropped(DropReason.RECEIVE_PORT_CLOSED, cursor.skipRemaining());
      }
      batchPort = Optional.empty();
    }
  }

  /// Passes the remaining datagrams of the current batch to the port's handler, and returns their
  /// number, including those that were dropped.
  private int deliver() {
    int work = 0;
    while (cursor.hasNext()) {
      SocketPort receivingPort = batchPort.orElseThrow();
      cursor.next();
      ReceiveBatch receiveBatch = cursor.batch();
      int message = cursor.message();
      int length = cursor.length();
      work++;
      if (receiveBatch.truncated(message) || length > maxPayloadBytes) {
        OversizedDatagrams.drop(receivingPort);
        continue;
      }
      // The source address is passed as its upper and lower 64 bits. If the port does not allow
      // that source, `admits` counts the drop.
      if (!receivingPort.admits(
          receiveBatch.sourceHigh(message), receiveBatch.sourceLow(message))) {
        continue;
      }
      int frame = cursor.isGroBatch() ? copyToFrame() : takeFrame(message);
      try {
        receivingPort.counters().received(length);
        datagram.payload(frame, (long) frame * frameBytes, length, receivedNs);
        ArrivalClock clock = receivingPort.arrivalClock();
        if (clock != null) {
          datagram.arrivedAt(clock.arrivalNs(receiveBatch.timestampNs(message), receivedNs));
        }
        datagram.source(
            receiveBatch.sourceHigh(message),
            receiveBatch.sourceLow(message),
            receiveBatch.sourcePort(message));
        // Set the datagram's destination address. Unless the port is bound to a specific address,
        // the destination is read from the PKTINFO control message.
        boolean hasPacketInfo =
            receivingPort.needsPacketInfo() && receiveBatch.readTarget(message, packetInfo);
        receivingPort.setTarget(datagram, packetInfo, hasPacketInfo);
        receivingPort.handler().onDatagram(receivingPort, datagram);
      } finally {
        framePool.give(frame);
      }
    }
    return work;
  }

  /// Empties a slot, and returns the frame that it held.
  private int takeFrame(int slot) {
    int frame = slotFrames[slot];
    slotFrames[slot] = ReceiveFramePool.NONE;
    hasEmptySlots = true;
    return frame;
  }

  /// Copies the current datagram from its UDP_GRO buffer into a frame, and returns that frame. The
  /// frame is taken from the last filled slot. A filled slot always exists, because the pool
  /// reserves some frames that handlers cannot retain.
  private int copyToFrame() {
    filledSlots = refillSlots() - 1;
    int frame = slotFrames[filledSlots];
    slotFrames[filledSlots] = ReceiveFramePool.NONE;
    MemorySegment.copy(
        cursor.batch().payload(),
        cursor.offset(),
        frames,
        (long) frame * frameBytes,
        cursor.length());
    return frame;
  }

  /// Closes the gaps that deliveries have left in [#slotFrames], and then fills the trailing slots
  /// with free frames from the pool.
  ///
  /// @return the number of slots that have a frame
  private int refillSlots() {
    if (hasEmptySlots) {
      int compactedSlots = 0;
      for (int slot = 0; slot < filledSlots; slot++) {
        int frame = slotFrames[slot];
        if (frame != ReceiveFramePool.NONE) {
          slotFrames[slot] = ReceiveFramePool.NONE;
          assignFrame(compactedSlots++, frame);
        }
      }
      filledSlots = compactedSlots;
      hasEmptySlots = false;
    }
    while (filledSlots < slotFrames.length) {
      int frame = framePool.take();
      if (frame == ReceiveFramePool.NONE) {
        break;
      }
      assignFrame(filledSlots++, frame);
    }
    return filledSlots;
  }

  private void assignFrame(int slot, int frame) {
    slotFrames[slot] = frame;
    batch.point(slot, (long) frame * frameBytes);
  }

  /// Handles a recvmmsg call that received nothing. An error that indicates a bug is thrown. Any
  /// other error is passed to the port. It is normally EAGAIN, or a pending error from an earlier
  /// send, which recvmmsg has cleared without losing a datagram.
  private static void handleError(int errno, SocketPort socketPort) {
    boolean isBug =
        switch (errno) {
          case Errno.EBADF, Errno.EFAULT, Errno.EINVAL, Errno.ENOTSOCK -> true;
          default -> false;
        };
    if (isBug) {
      throw new KernelException(
          "recvmmsg", errno, "receiving on " + socketPort.localEndpoint(), "");
    }
    socketPort.socketError(errno);
  }
}
