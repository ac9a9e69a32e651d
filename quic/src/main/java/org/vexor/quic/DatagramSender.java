package org.vexor.quic;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.quic.QuicChannel;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;
import org.vexor.quic.direct.DirectConnection;
import org.vexor.quic.quiche.QuicheCalls;
import org.vexor.quic.quiche.Scratch;

/// Sends the datagrams (RFC 9221) of one connection. It calls quiche, the QUIC library, directly,
/// because Netty reports discarded datagrams as sent.
///
/// quiche's send queue is short, because nothing can be removed from it. A datagram waits in this
/// class's own bounded queue if that one is full, or if it is offered on another thread than the
/// event loop. The `offer` methods return false if they drop it.
final class DatagramSender {
  /// The result of a write to a connection that quiche has freed; not one of quiche's error codes.
  private static final int FREED = Integer.MIN_VALUE;

  /// The maximum number of oversized datagrams that are held during path MTU discovery. It is
  /// enough for the first packets of several QUIC handshakes that are tunnelled in datagrams.
  private static final int MAX_HELD = 64;

  private static final long HELD_RETRY_MS = 2;
  private static final long MIN_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);

  private final QuicChannel channel;
  private final DirectIoHandler directIoHandler;
  private final PathLimit sizeLimit;
  private final Optional<SendRate> rate;
  private final Runnable resumeTask = this::resume;
  private final MpscAtomicArrayQueue<ByteBuf> queue;
  private final Runnable drainTask = this::runScheduledDrain;
  private final AtomicBoolean drainScheduled = new AtomicBoolean();
  private final AtomicLong offered = new AtomicLong();
  private final AtomicLong queueFull = new AtomicLong();
  private final AtomicLong tooLarge = new AtomicLong();
  private final AtomicLong unsupported = new AtomicLong();
  private final AtomicLong closedDrops = new AtomicLong();
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong received = new AtomicLong();

  private Optional<WindowFiller> filler = Optional.empty();

  /// Empty until the handshake is complete.
  private Optional<DirectConnection> connection = Optional.empty();

  /// The datagram last taken from `queue`, if quiche has not accepted it yet. It is sent first.
  private Optional<ByteBuf> head = Optional.empty();

  /// Datagrams that exceed the current path MTU while discovery may still raise it.
  private final Queue<ByteBuf> held = new ArrayDeque<>();

  /// The callbacks of [#isWritableOrNotify], in the order of their turns.
  private final Queue<Runnable> waiters = new ArrayDeque<>();

  /// Whether quiche's send queue was full, or the rate was too high. If so, nothing is written
  /// until [#resume] is called.
  private boolean blocked;

  private volatile boolean closed;

  /// The result of passing a datagram to quiche.
  private enum WriteResult {
    ACCEPTED,
    QUEUE_FULL,
    DROPPED
  }

  DatagramSender(
      QuicChannel channel,
      DirectIoHandler directIoHandler,
      EndpointOptions options,
      Runnable pathChanged) {
    this.channel = channel;
    this.directIoHandler = directIoHandler;
    this.sizeLimit =
        new PathLimit(
            channel, options.discoverPathMtu() ? options.maxUdpPayloadBytes() : 0, pathChanged);
    this.rate = SendRate.of(channel, options);
    this.queue = new MpscAtomicArrayQueue<>(Math.max(2, options.datagramQueue()));
  }

  /// Called on the event loop when the peer has enabled datagrams of up to `maximum` bytes.
  void enable(int maximum) {
    sizeLimit.enable(maximum);
  }

  /// Called on the event loop when the handshake is complete.
  void open(DirectConnection directConnection) {
    connection = Optional.of(directConnection);
    drain();
  }

  /// Enables the [WindowFiller], if the congestion control needs it. Event loop only.
  void enableWindowFiller() {
    filler = rate.filter(limit -> !limit.isStated()).map(_ -> new WindowFiller(channel));
  }

  Optional<SendRate> rate() {
    return rate;
  }

  /// Returns the maximum datagram size in bytes, or 0 while the peer has not enabled datagrams.
  int maxBytes() {
    return sizeLimit.maxBytes();
  }

  /// Copies and sends `payload`. Thread-safe.
  ///
  /// @throws IllegalArgumentException if it is empty, which quiche cannot send
  boolean offer(ByteBuffer payload) {
    return admit(payload.remaining())
        && enqueue(channel.alloc().directBuffer(payload.remaining()).writeBytes(payload));
  }

  /// Sends `payload` and takes ownership of it, even if it is dropped. Thread-safe.
  ///
  /// @throws IllegalArgumentException if it is empty
  boolean offer(ByteBuf payload) {
    boolean admitted = false;
    try {
      admitted = admit(payload.readableBytes());
    } finally {
      if (!admitted) {
        payload.release();
      }
    }
    return admitted && enqueue(payload);
  }

  /// Copies and sends a datagram that consists of `prefix` and `payload`. Thread-safe.
  ///
  /// @param payload the buffer, which is read to its end but not released
  boolean offer(byte[] prefix, ByteBuf payload) {
    int length = prefix.length + payload.readableBytes();
    if (!admit(length)) {
      return skip(payload);
    }
    if (canWriteNow() && length <= sizeLimit.maxBytes()) {
      Scratch scratch = Scratch.ofThread();
      ByteBuf buffer = scratch.buffer().clear();
      buffer.writeBytes(prefix).writeBytes(payload, payload.readerIndex(), payload.readableBytes());
      WriteResult result = write(scratch.address(), length);
      if (result != WriteResult.QUEUE_FULL) {
        boolean _ = skip(payload);
        return result == WriteResult.ACCEPTED;
      }
    }
    return enqueue(channel.alloc().directBuffer(length).writeBytes(prefix).writeBytes(payload));
  }

  /// Consumes the readable bytes of `payload`, and always returns false.
  private static boolean skip(ByteBuf payload) {
    payload.skipBytes(payload.readableBytes());
    return false;
  }

  /// Counts an offered datagram, and returns false if it must be dropped at once.
  private boolean admit(int length) {
    if (length == 0) {
      throw new IllegalArgumentException("empty QUIC datagrams are not supported");
    }
    offered.incrementAndGet();
    int maximum = sizeLimit.maxBytes();
    if (closed) {
      closedDrops.incrementAndGet();
      return false;
    }
    if (maximum == 0) {
      unsupported.incrementAndGet();
      return false;
    }
    if (length > maximum && !wouldHold(length)) {
      tooLarge.incrementAndGet();
      return false;
    }
    if (queue.size() >= queue.capacity()) {
      queueFull.incrementAndGet();
      return false;
    }
    return true;
  }

  private boolean canWriteNow() {
    return channel.eventLoop().inEventLoop()
        && connection.isPresent()
        && !blocked
        && head.isEmpty()
        && queue.isEmpty();
  }

  /// Returns whether an oversized datagram would be held until path MTU discovery ends. Always
  /// false outside the event loop.
  boolean wouldHold(int length) {
    return channel.eventLoop().inEventLoop()
        && !closed
        && held.size() < MAX_HELD
        && sizeLimit.mayFitSoon(length);
  }

  /// Keeps an oversized datagram until the path MTU is known, and always returns true.
  private boolean hold(ByteBuf payload) {
    held.add(payload);
    if (held.size() == 1) {
      scheduleHeldRetry();
    }
    return true;
  }

  private void scheduleHeldRetry() {
    var _ = channel.eventLoop().schedule(this::retryHeld, HELD_RETRY_MS, TimeUnit.MILLISECONDS);
  }

  private void retryHeld() {
    for (int remaining = held.size(); remaining > 0; remaining--) {
      ByteBuf next = held.remove();
      int length = next.readableBytes();
      boolean mayFit = sizeLimit.mayFitSoon(length);
      if (length <= sizeLimit.maxBytes()) {
        boolean _ = enqueue(next);
      } else if (mayFit) {
        held.add(next);
      } else {
        next.release();
        tooLarge.incrementAndGet();
      }
    }
    if (!held.isEmpty()) {
      scheduleHeldRetry();
    }
  }

  /// Takes ownership of a datagram and holds, writes or queues it. Returns false if it is dropped.
  private boolean enqueue(ByteBuf payload) {
    if (payload.readableBytes() > sizeLimit.maxBytes() && channel.eventLoop().inEventLoop()) {
      return hold(payload);
    }
    WriteResult result = canWriteNow() ? write(payload) : WriteResult.QUEUE_FULL;
    if (result != WriteResult.QUEUE_FULL) {
      payload.release();
      return result == WriteResult.ACCEPTED;
    }
    if (!queue.offer(payload)) {
      payload.release();
      queueFull.incrementAndGet();
      return false;
    }
    if (closed) {
      // The event loop may have drained the queue for the last time before this offer.
      channel.eventLoop().execute(this::close);
    } else {
      scheduleDrain();
    }
    return true;
  }

  /// Returns whether quiche takes datagrams now. If not, `onWritable` runs once when it does. Event
  /// loop only.
  boolean isWritableOrNotify(Runnable onWritable) {
    if (blocked && !closed) {
      waiters.add(onWritable);
      return false;
    }
    return true;
  }

  private void scheduleDrain() {
    if (!drainScheduled.get() && drainScheduled.compareAndSet(false, true)) {
      channel.eventLoop().execute(drainTask);
    }
  }

  /// Passes a datagram to quiche, which copies it. Counts every result except `QUEUE_FULL`.
  private WriteResult write(ByteBuf payload) {
    int length = payload.readableBytes();
    if (payload.hasMemoryAddress()) {
      return write(payload.memoryAddress() + payload.readerIndex(), length);
    }
    Scratch scratch = Scratch.ofThread();
    scratch.buffer().clear().writeBytes(payload, payload.readerIndex(), length);
    return write(scratch.address(), length);
  }

  private WriteResult write(long payloadAddress, int length) {
    if (rate.isPresent() && !tryAcquire(rate.get(), length)) {
      return WriteResult.QUEUE_FULL;
    }
    DirectConnection directConnection = connection.orElseThrow();
    int result = write(directConnection, payloadAddress, length);
    if (result == QuicheCalls.DONE) {
      // Sending packets frees queue space, unless the congestion window is full.
      directIoHandler.flush(directConnection);
      result = write(directConnection, payloadAddress, length);
    }
    if (result == QuicheCalls.DONE) {
      blocked = true;
      directIoHandler.resumeLater(this);
      if (filler.isPresent() && filler.get().fill(directConnection.address(), length, sent.get())) {
        directIoHandler.flush(directConnection);
      }
      return WriteResult.QUEUE_FULL;
    }
    if (result >= 0) {
      sent.incrementAndGet();
      directConnection.given();
      scheduleDrain();
      return WriteResult.ACCEPTED;
    }
    if (result == QuicheCalls.BUFFER_TOO_SHORT) {
      tooLarge.incrementAndGet();
      sizeLimit.markStale();
    } else {
      closedDrops.incrementAndGet();
    }
    return WriteResult.DROPPED;
  }

  /// Returns whether the rate allows a datagram now. If not, blocks until it does.
  private boolean tryAcquire(SendRate limit, int length) {
    long waitNs = limit.acquireDatagram(length);
    if (waitNs > 0) {
      blocked = true;
      var _ =
          channel
              .eventLoop()
              .schedule(resumeTask, Math.max(waitNs, MIN_PAUSE_NS), TimeUnit.NANOSECONDS);
    }
    return waitNs == 0;
  }

  private static int write(DirectConnection directConnection, long payloadAddress, int length) {
    long address = directConnection.address();
    return address == -1 ? FREED : QuicheCalls.sendDatagram(address, payloadAddress, length);
  }

  private void runScheduledDrain() {
    drainScheduled.set(false);
    drain();
  }

  /// Resumes sending after packets have arrived, which may have freed queue space. Event loop only.
  void resume() {
    blocked = false;
    drain();
    while (!blocked && !waiters.isEmpty()) {
      waiters.remove().run();
    }
  }

  /// Moves queued datagrams to quiche until quiche's queue is full. Event loop only.
  private void drain() {
    if (connection.isEmpty() || blocked || closed) {
      return;
    }
    sizeLimit.refreshIfStale(System.nanoTime());
    while (peek().isPresent()) {
      ByteBuf next = head.orElseThrow();
      if (write(next) == WriteResult.QUEUE_FULL) {
        break;
      }
      head = Optional.empty();
      next.release();
    }
    if (connection.get().isUnsent()) {
      directIoHandler.flush(connection.get());
    }
  }

  private Optional<ByteBuf> peek() {
    if (head.isEmpty()) {
      head = Optional.ofNullable(queue.poll());
    }
    return head;
  }

  /// Counts an incoming datagram.
  void countReceived() {
    received.incrementAndGet();
  }

  /// Drops all queued datagrams, and refuses further ones. Event loop only.
  void close() {
    closed = true;
    sizeLimit.close();
    waiters.clear();
    held.forEach(ByteBuf::release);
    closedDrops.addAndGet(held.size());
    held.clear();
    while (peek().isPresent()) {
      head.orElseThrow().release();
      head = Optional.empty();
      closedDrops.incrementAndGet();
    }
    connection.ifPresent(directIoHandler::removeConnection);
  }

  DatagramCounters counters() {
    long sentCount = sent.get();
    long queueFullCount = queueFull.get();
    long tooLargeCount = tooLarge.get();
    long unsupportedCount = unsupported.get();
    long closedCount = closedDrops.get();
    long offeredCount = offered.get();
    long queuedCount =
        Math.max(
            0,
            offeredCount
                - sentCount
                - queueFullCount
                - tooLargeCount
                - unsupportedCount
                - closedCount);
    return new DatagramCounters(
        offeredCount,
        sentCount,
        queuedCount,
        queueFullCount,
        tooLargeCount,
        unsupportedCount,
        closedCount,
        received.get());
  }
}
