package org.vexor.packet.uring;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.vexor.base.Shutdown;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.process.EventFd;
import org.vexor.linux.socket.PacketInfo;
import org.vexor.linux.uring.IoUring;
import org.vexor.linux.uring.MultishotReceive;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.frame.ArrivalClock;
import org.vexor.packet.frame.FrameDatagram;
import org.vexor.packet.frame.OversizedDatagrams;
import org.vexor.packet.socket.BoundSocket;
import org.vexor.packet.socket.SocketPort;

/// Receives datagrams through io_uring for all ports of an engine, with one multishot recvmsg
/// request per port. A request is *armed* from its submission until its final completion. *The
/// ring* is the io_uring, and to *enter* it is to call io_uring_enter. The *buffer ring* is the
/// separate ring of provided receive buffers.
final class UringReceiver {
  /// The maximum size of the buffer ring. It can be small, and so stay in the CPU cache, because
  /// the kernel takes buffers only during io_uring_enter. The rest of a burst waits in the socket's
  /// receive buffer for the next call.
  private static final int PROVIDED_BUFFERS = 256;

  /// The size of the completion queue: one entry per provided buffer, and as many again for
  /// completions that carry no buffer.
  private static final int COMPLETION_ENTRIES = 2 * PROVIDED_BUFFERS;

  private static final int SUBMISSION_ENTRIES = 64;

  /// Once this many datagrams have been received in a duty cycle (one iteration of the engine's
  /// event loop), [#receive] returns so that the send queues can be flushed.
  private static final int MAX_PER_CYCLE = 256;

  private static final Duration UNBIND_TIMEOUT = Duration.ofSeconds(2);

  private final MultishotReceive multishot = new MultishotReceive(Arena.ofAuto());
  private final EventFd wakeupEvent;
  private final ProvidedBuffers buffers;
  private final FrameDatagram datagram;
  private final PacketInfo packetInfo = new PacketInfo();
  private final List<PortRequest> requests = new ArrayList<>();
  private IoUring ring;
  private long nextRequestId;

  /// The index in [#requests] that the last lookup found, which is tried first.
  private int lastFoundIndex;

  /// False if a request may need to be armed.
  private boolean allArmed = true;

  private boolean closed;

  /// If set, an earlier ring or another carrier thread may release a socket only after it is
  /// closed.
  private boolean wasRecreated;

  /// The ports closed since the last duty cycle that another thread's request may keep bound.
  private final List<Endpoint> stillBound = new ArrayList<>();

  /// Opens the ring and its buffers.
  ///
  /// @param wakeupEvent the wakeup eventfd, which completions also signal if enabled with
  ///   [#setSignalling]
  UringReceiver(EngineOptions options, EventFd wakeupEvent) {
    this.wakeupEvent = wakeupEvent;
    ring = IoUring.open(SUBMISSION_ENTRIES, COMPLETION_ENTRIES);
    try {
      ring.signal(wakeupEvent);
      buffers = new ProvidedBuffers(options, PROVIDED_BUFFERS, ring);
    } catch (KernelException e) {
      ring.close();
      throw e;
    }
    datagram = new FrameDatagram(buffers.frames(), buffers.framePool());
  }

  /// Returns a description of how this backend receives and sends, for the engine's report.
  String mode() {
    return "multishot recvmsg, " + ring.mode() + "; sendmmsg";
  }

  /// Releases a retained frame. Thread-safe.
  ///
  /// @param frame the handle that retaining the datagram returned, which is the frame number
  void release(long frame) {
    buffers.framePool().release(Math.toIntExact(frame));
  }

  /// Starts receiving for a port in the next duty cycle.
  void add(SocketPort port) {
    requests.add(new PortRequest(port, nextRequestId++));
    allArmed = false;
  }

  /// Removes the request of a port that is being closed, and counts its undelivered datagrams as
  /// dropped. The request is also cancelled in the kernel, unless the ring belongs to another
  /// thread.
  void remove(SocketPort port) {
    PortRequest request = requests.stream().filter(r -> r.port() == port).findFirst().orElseThrow();
    requests.remove(request);
    boolean isCancellable = request.isArmed() && enter();
    if (isCancellable) {
      int _ = ring.cancel(request.id());
      boolean _ = enter();
    }
    if (wasRecreated || (request.isArmed() && !isCancellable)) {
      stillBound.add(port.localEndpoint());
    }
    int undeliveredCount = 0;
    for (int i = 0; i < ring.available(); i++) {
      if (ring.userData(i) == request.id() && IoUring.bufferId(ring.flags(i)) >= 0) {
        undeliveredCount++;
      }
    }
    if (undeliveredCount > 0) {
      port.counters().dropped(DropReason.RECEIVE_PORT_CLOSED, undeliveredCount);
    }
  }

  /// Calls io_uring_enter as needed, and delivers the received datagrams.
  ///
  /// @return the number of datagrams received for open ports, including those that were dropped
  int receive() {
    stillBound.clear();
    buffers.framePool().reclaim();
    int datagramCount = 0;
    boolean hasMoreWork = true;
    for (int pass = 0; hasMoreWork && datagramCount < MAX_PER_CYCLE; pass++) {
      prepare();
      int batchCount = handleCompletions();
      datagramCount += batchCount;
      // The only completion may be the end of a request that ran out of buffers. Its socket still
      // has datagrams, so a result of 0 would be untrue.
      boolean hasJustEnded = pass == 0 && !allArmed;
      hasMoreWork = (batchCount > 0 || hasJustEnded) && !closed && (ring.needsEnter() || !allArmed);
    }
    return datagramCount;
  }

  /// Sets whether completions signal the wakeup eventfd. With deferred task running they never do:
  /// a datagram stays in its socket until the ring is entered, and the signal could come late.
  void setSignalling(boolean enabled) {
    ring.signalling(enabled && !ring.defersTaskWork());
  }

  /// Prepares the ring for a wait that ends when a datagram arrives.
  ///
  /// @return false if the caller must not wait, because completions are already available or the
  ///   ring belongs to another thread
  boolean prepareToWait() {
    buffers.framePool().reclaim();
    if (ring.available() == 0) {
      prepare();
    }
    // Enter the ring only once. IORING_SQ_TASKRUN can stay set without pending work until the next
    // packet (seen on Linux 7.3), so looping until it clears would spin. Work that is queued after
    // this call ends the wait.
    if (ring.available() == 0 && ring.needsEnter() && !enter()) {
      return false;
    }
    return ring.available() == 0;
  }

  /// Refills the buffer ring, rearms ended requests, and enters the ring if it has work. If
  /// entering fails because the ring belongs to another thread, the ring is recreated once its
  /// completions have been handled.
  private void prepare() {
    ring.enable();
    boolean hasBuffers = buffers.refill();
    if (!allArmed && hasBuffers) {
      armRequests();
    }
    if (ring.needsEnter() && !enter() && ring.available() == 0) {
      recreateRing();
    }
  }

  private void armRequests() {
    allArmed = true;
    // This loop uses an index to avoid allocating an iterator, because under load it runs whenever
    // the buffer ring is exhausted.
    for (int i = 0; i < requests.size(); i++) {
      PortRequest request = requests.get(i);
      if (!request.isArmed()) {
        boolean queued =
            multishot.arm(ring, request.port().number(), buffers.bufferRing(), request.id());
        request.setArmed(queued);
        allArmed &= queued;
      }
    }
  }

  /// Calls io_uring_enter without waiting.
  ///
  /// @return false if the ring belongs to another thread
  private boolean enter() {
    int result = ring.enter();
    return switch (-result) {
      case Errno.EEXIST -> false;
      case Errno.EBADF, Errno.EFAULT, Errno.EINVAL, Errno.EOPNOTSUPP ->
          throw new KernelException("io_uring_enter", -result, "receiving", "");
      default -> true;
    };
  }

  /// Recreates the ring for the calling thread.
  private void recreateRing() {
    // A virtual thread keeps changing its carrier, which is the thread that the kernel sees.
    IoUring newRing =
        Thread.currentThread().isVirtual()
            ? IoUring.openUnowned(SUBMISSION_ENTRIES, COMPLETION_ENTRIES)
            : IoUring.open(SUBMISSION_ENTRIES, COMPLETION_ENTRIES);
    ring.close();
    ring = newRing;
    buffers.moveTo(newRing);
    newRing.signal(wakeupEvent);
    requests.forEach(request -> request.setArmed(false));
    allArmed = false;
    wasRecreated = true;
    newRing.enable();
  }

  /// Handles up to [#MAX_PER_CYCLE] available completions, and returns how many of them carried a
  /// datagram for an open port.
  private int handleCompletions() {
    int available = Math.min(ring.available(), MAX_PER_CYCLE);
    long receivedNs = available > 0 ? System.nanoTime() : 0;
    int datagramCount = 0;
    for (int i = 0; i < available && !closed; i++) {
      long requestId = ring.userData(0);
      int result = ring.result(0);
      int flags = ring.flags(0);
      // Consume the completion first, because the handler may throw.
      ring.advance(1);
      datagramCount += handleCompletion(requestId, result, flags, receivedNs);
    }
    return datagramCount;
  }

  /// Handles one completion, and returns 1 if it carried a datagram for an open port, or else 0.
  private int handleCompletion(long requestId, int result, int flags, long receivedNs) {
    int frame = IoUring.bufferId(flags);
    if (frame >= 0) {
      buffers.onCompletion(frame);
    }
    int index = indexOfRequest(requestId);
    if (index < 0) {
      // The port is closed, so discard the datagram, if any. remove() has already counted the ones
      // that were in the completion queue.
      if (frame >= 0) {
        buffers.framePool().give(frame);
      }
      return 0;
    }
    PortRequest request = requests.get(index);
    if ((flags & IoUring.CQE_F_MORE) == 0) {
      request.setArmed(false);
      allArmed = false;
    }
    if (frame < 0) {
      handleError(-result, request);
      return 0;
    }
    deliver(request.port(), frame, result, receivedNs);
    return 1;
  }

  /// Returns the index in [#requests] of the request with this ID, or -1 if there is none.
  private int indexOfRequest(long requestId) {
    if (lastFoundIndex < requests.size() && requests.get(lastFoundIndex).id() == requestId) {
      return lastFoundIndex;
    }
    for (int i = 0; i < requests.size(); i++) {
      if (requests.get(i).id() == requestId) {
        lastFoundIndex = i;
        return i;
      }
    }
    return -1;
  }

  private void deliver(SocketPort port, int frame, int result, long receivedNs) {
    MemorySegment frames = buffers.frames();
    long offset = buffers.offset(frame);
    int length = MultishotReceive.length(result);
    try {
      if (length < 0) {
        port.counters().dropped(DropReason.RECEIVE_MALFORMED, 1);
        return;
      }
      port.countLost(MultishotReceive.dropped(frames, offset));
      if (MultishotReceive.truncated(frames, offset)) {
        OversizedDatagrams.drop(port);
        return;
      }
      if (!port.admits(
          MultishotReceive.sourceHigh(frames, offset),
          MultishotReceive.sourceLow(frames, offset))) {
        return;
      }
      port.counters().received(length);
      datagram.payload(frame, offset + MultishotReceive.PAYLOAD, length, receivedNs);
      ArrivalClock clock = port.arrivalClock();
      if (clock != null) {
        datagram.arrivedAt(
            clock.arrivalNs(MultishotReceive.timestampNs(frames, offset), receivedNs));
      }
      datagram.source(
          MultishotReceive.sourceHigh(frames, offset),
          MultishotReceive.sourceLow(frames, offset),
          MultishotReceive.sourcePort(frames, offset));
      boolean hasPacketInfo =
          port.needsPacketInfo() && MultishotReceive.readTarget(frames, offset, packetInfo);
      port.setTarget(datagram, packetInfo, hasPacketInfo);
      port.handler().onDatagram(port, datagram);
    } finally {
      buffers.framePool().give(frame);
    }
  }

  /// Handles a request that ended without a datagram. Throws if the error indicates a bug. Passes
  /// any other error (no buffers left, a pending send error, cancellation) to the port; the request
  /// is rearmed later.
  private static void handleError(int errno, PortRequest request) {
    switch (errno) {
      case Errno.EBADF, Errno.EFAULT, Errno.EINVAL, Errno.ENOTSOCK, Errno.EOPNOTSUPP ->
          throw new KernelException(
              "recvmsg", errno, "receiving on " + request.port().localEndpoint(), "");
      default -> request.port().socketError(errno);
    }
  }

  /// Closes the ring. All ports must have been removed.
  void close() {
    if (!closed) {
      closed = true;
      ring.close();
      buffers.close();
      boolean _ = Shutdown.await(UNBIND_TIMEOUT, this::awaitUnbound);
    }
  }

  /// The kernel cancels the requests of a closed ring in the background, without a notification.
  private boolean awaitUnbound(long timeout, TimeUnit unit) throws InterruptedException {
    long deadlineNs = System.nanoTime() + unit.toNanos(timeout);
    while (!stillBound.isEmpty() && System.nanoTime() - deadlineNs < 0) {
      try {
        BoundSocket.open(PortOptions.bind(stillBound.getLast()).withReusePort()).close();
        stillBound.removeLast();
      } catch (PortException _) {
        Thread.sleep(1);
      }
    }
    return stillBound.isEmpty();
  }
}
