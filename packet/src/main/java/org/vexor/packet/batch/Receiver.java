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
import org.vexor.packet.frame.FrameDatagram;
import org.vexor.packet.frame.FrameLedger;
import org.vexor.packet.socket.SocketPort;

/// Receives datagrams with recvmmsg for all ports of an engine in turn, and passes them to the
/// ports' handlers. The receive buffers are called frames, and a [FrameLedger] tracks which of them
/// are free.
final class Receiver {
  /// The maximum number of messages per recvmmsg call. At this size, the overhead of the system
  /// call is small compared with the cost of the kernel's UDP stack.
  private static final int BATCH_SIZE = 64;

  /// The number of datagrams after which a port's turn ends in a duty cycle, for fairness.
  private static final int MAX_PER_CYCLE = 256;

  private static final int CACHE_LINE_BYTES = 64;

  private final FrameLedger ledger;
  private final MemorySegment frames;
  private final ReceiveBatch batch;
  private final FrameDatagram datagram;
  private final PacketInfo packetInfo = new PacketInfo();
  private final int frameBytes;

  /// The frame that each message slot of the batch receives into, or [FrameLedger#NONE].
  private final int[] slotFrames;

  /// The number of leading slots that were given a frame. A slot whose datagram has been delivered
  /// holds [FrameLedger#NONE] until it is refilled.
  private int filledSlots;

  /// Whether any of the first [#filledSlots] slots has been emptied by a delivery.
  private boolean hasEmptySlots;

  /// The port on which the current batch was received.
  private Optional<SocketPort> batchPort = Optional.empty();

  /// The index of the next message to deliver, out of the [#messageCount] in the current batch.
  private int nextMessage;

  private int messageCount;
  private long receivedNs;

  Receiver(EngineOptions options) {
    int frameCount = options.receiveFrames();
    ledger = new FrameLedger(frameCount, Math.max(1, frameCount / 8));
    frameBytes = (options.maxPayloadBytes() + CACHE_LINE_BYTES - 1) & -CACHE_LINE_BYTES;
    // An automatic arena lets retained frames outlive the engine. Frames are reused in LIFO order,
    // so most are never touched and use no physical memory.
    frames = MappedMemory.mapOnDemand(Arena.ofAuto(), (long) frameCount * frameBytes);
    slotFrames = new int[Math.min(BATCH_SIZE, frameCount)];
    Arrays.fill(slotFrames, FrameLedger.NONE);
    batch = new ReceiveBatch(Arena.ofAuto(), slotFrames.length, frames, options.maxPayloadBytes());
    datagram = new FrameDatagram(frames, ledger);
  }

  FrameLedger ledger() {
    return ledger;
  }

  /// Returns whether a handler's exception left datagrams undelivered.
  boolean hasUndelivered() {
    return nextMessage < messageCount;
  }

  /// Delivers the datagrams that a handler's exception left undelivered, and returns their number.
  int resumeDelivery() {
    return deliver();
  }

  /// Receives and delivers the datagrams of a port until its socket is drained or [#MAX_PER_CYCLE]
  /// is reached.
  ///
  /// @return the number of datagrams processed, including those that were dropped
  int receive(SocketPort socketPort) {
    int work = 0;
    while (socketPort.isOpen() && work < MAX_PER_CYCLE) {
      int capacity = refillSlots();
      int received = capacity == 0 ? -Errno.EAGAIN : batch.receive(socketPort.number(), capacity);
      if (received <= 0) {
        handleError(-received, socketPort);
        return work;
      }
      if (batchPort.isEmpty() || batchPort.get() != socketPort) {
        batchPort = Optional.of(socketPort);
      }
      nextMessage = 0;
      messageCount = received;
      receivedNs = System.nanoTime();
      // The drop counter is cumulative, so the last message covers the batch.
      socketPort.countLost(batch.dropped(received - 1));
      work += deliver();
      if (received < capacity) {
        return work;
      }
    }
    return work;
  }

  /// Drops the undelivered datagrams of the current batch if it was received on this port, which
  /// has been closed.
  void dropUndelivered(SocketPort closedPort) {
    if (batchPort.isPresent() && batchPort.get() == closedPort) {
      if (nextMessage < messageCount) {
        closedPort.counters().dropped(DropReason.RECEIVE_PORT_CLOSED, messageCount - nextMessage);
      }
      messageCount = 0;
      nextMessage = 0;
      batchPort = Optional.empty();
    }
  }

  /// Passes the remaining messages of the current batch to the port's handler, and returns their
  /// number, including those that were dropped.
  private int deliver() {
    int work = 0;
    while (nextMessage < messageCount) {
      SocketPort receivingPort = batchPort.orElseThrow();
      int message = nextMessage++;
      work++;
      if (batch.truncated(message)) {
        receivingPort.counters().dropped(DropReason.RECEIVE_TRUNCATED, 1);
        continue;
      }
      if (!receivingPort.admits(batch.sourceHigh(message), batch.sourceLow(message))) {
        continue;
      }
      int frame = slotFrames[message];
      slotFrames[message] = FrameLedger.NONE;
      hasEmptySlots = true;
      try {
        int length = batch.length(message);
        receivingPort.counters().received(length);
        datagram.payload(frame, batch.offset(message), length, receivedNs);
        datagram.source(
            batch.sourceHigh(message), batch.sourceLow(message), batch.sourcePort(message));
        // Set the datagram's destination address, from IP_PKTINFO if the port needs that.
        boolean hasTarget = receivingPort.asksForTarget() && batch.readTarget(message, packetInfo);
        receivingPort.tellTarget(datagram, packetInfo, hasTarget);
        receivingPort.handler().onDatagram(receivingPort, datagram);
      } finally {
        ledger.give(frame);
      }
    }
    return work;
  }

  /// Moves the frames that have not been delivered to the first slots, and fills the remaining
  /// slots with free frames from the ledger.
  ///
  /// @return the number of slots that have a frame
  private int refillSlots() {
    if (hasEmptySlots) {
      int kept = 0;
      for (int slot = 0; slot < filledSlots; slot++) {
        int frame = slotFrames[slot];
        if (frame != FrameLedger.NONE) {
          slotFrames[slot] = FrameLedger.NONE;
          assignFrame(kept++, frame);
        }
      }
      filledSlots = kept;
      hasEmptySlots = false;
    }
    while (filledSlots < slotFrames.length) {
      int frame = ledger.take();
      if (frame == FrameLedger.NONE) {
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
  /// other error is passed to the port: it is either EAGAIN or a pending error from an earlier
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
