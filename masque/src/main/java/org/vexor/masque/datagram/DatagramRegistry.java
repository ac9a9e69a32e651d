package org.vexor.masque.datagram;

import io.netty.buffer.ByteBuf;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/// Dispatches a connection's HTTP Datagrams to their requests, by quarter stream ID (RFC 9297
/// §2.1). A datagram that arrives before its request is buffered briefly. Confined to the
/// connection's event loop, except for [#total].
public final class DatagramRegistry implements AutoCloseable {
  /// The number of finished requests whose IDs are remembered, so that their late datagrams are
  /// dropped at once. A datagram for a request that is no longer remembered is buffered until it
  /// expires. The IDs are stored individually because streams can arrive out of order, so a low ID
  /// does not prove that a request has finished.
  private static final int MAX_FINISHED = 256;

  private final EarlyLimits limits;
  private final LongSupplier clockNs;

  /// The receivers of the open requests, by quarter stream ID.
  private final LongObjectMap<DatagramReceiver> open = new LongObjectHashMap<>();

  /// A ring buffer with the quarter stream IDs of the most recently finished requests.
  private final long[] finishedIds = new long[MAX_FINISHED];

  private int finishedCount;
  private int nextFinishedIndex;
  private final Deque<EarlyDatagram> earlyDatagrams = new ArrayDeque<>();
  private int earlyBytes;
  private final List<DatagramReceiver> batchReceivers = new ArrayList<>();
  private final AtomicLongArray outcomeCounts =
      new AtomicLongArray(DatagramOutcome.values().length);

  /// A datagram that arrived before its request.
  private record EarlyDatagram(long quarterId, ByteBuf payload, long expiresNs) {}

  /// The receiver of a request that does not accept datagrams.
  private record AbortingReceiver(Runnable abort) implements DatagramReceiver {
    @Override
    public void datagram(ByteBuf httpDatagram) {
      abort.run();
    }
  }

  /// Creates an empty registry.
  ///
  /// @param limits the limits on datagrams that arrive before their request
  /// @param clockNs a monotonic clock, in nanoseconds
  public DatagramRegistry(EarlyLimits limits, LongSupplier clockNs) {
    this.limits = limits;
    this.clockNs = clockNs;
  }

  /// Registers a request's receiver, and delivers the datagrams buffered for it.
  public void open(long quarterId, DatagramReceiver receiver) {
    open.put(quarterId, receiver);
    if (!earlyDatagrams.isEmpty()) {
      deliverBuffered(quarterId, receiver);
    }
  }

  private void deliverBuffered(long quarterId, DatagramReceiver receiver) {
    var buffered = new ArrayList<ByteBuf>();
    Iterator<EarlyDatagram> iterator = earlyDatagrams.iterator();
    while (iterator.hasNext()) {
      EarlyDatagram early = iterator.next();
      if (early.quarterId() == quarterId) {
        iterator.remove();
        earlyBytes -= early.payload().readableBytes();
        buffered.add(early.payload());
      }
    }
    for (ByteBuf payload : buffered) {
      try {
        count(
            receiver instanceof AbortingReceiver
                ? DatagramOutcome.NOT_ALLOWED
                : DatagramOutcome.DELIVERED);
        receiver.datagram(payload);
      } finally {
        payload.release();
      }
    }
    if (!buffered.isEmpty()) {
      receiver.datagramsRead();
    }
  }

  /// Registers a request that does not accept datagrams.
  ///
  /// @param abort aborts the request's stream; it is run if a datagram for the request arrives or
  ///   is already buffered (RFC 9297 §2)
  public void refuse(long quarterId, Runnable abort) {
    open(quarterId, new AbortingReceiver(abort));
  }

  /// Unregisters a request; later datagrams for it are dropped.
  public void finish(long quarterId) {
    if (open.remove(quarterId) != null) {
      finishedIds[nextFinishedIndex] = quarterId;
      nextFinishedIndex = (nextFinishedIndex + 1) % MAX_FINISHED;
      finishedCount =
          Math.max(finishedCount, nextFinishedIndex == 0 ? MAX_FINISHED : nextFinishedIndex);
    }
  }

  /// Dispatches the payload of a QUIC DATAGRAM frame.
  ///
  /// @param datagram not released by this method; it is copied if it must be buffered
  public DatagramOutcome receive(ByteBuf datagram) {
    long quarterId = DatagramHeader.readQuarterId(datagram);
    if (quarterId == DatagramHeader.MALFORMED) {
      return count(DatagramOutcome.MALFORMED);
    }
    DatagramReceiver receiver = open.get(quarterId);
    if (receiver == null) {
      return count(
          isFinished(quarterId) ? DatagramOutcome.FINISHED : bufferEarly(quarterId, datagram));
    }
    if (receiver instanceof AbortingReceiver abortingReceiver) {
      abortingReceiver.abort().run();
      return count(DatagramOutcome.NOT_ALLOWED);
    }
    count(DatagramOutcome.DELIVERED);
    addBatchReceiver(receiver);
    receiver.datagram(datagram);
    return DatagramOutcome.DELIVERED;
  }

  /// Adds a receiver to those that [#readComplete] notifies. Only the last entry is checked for a
  /// duplicate, because consecutive datagrams usually have the same receiver.
  @SuppressWarnings("ReferenceEquality") // compares identity
  private void addBatchReceiver(DatagramReceiver receiver) {
    if (batchReceivers.isEmpty() || batchReceivers.getLast() != receiver) {
      batchReceivers.add(receiver);
    }
  }

  /// Ends a batch of datagrams: notifies the receivers that got any, and drops expired datagrams
  /// from the buffer.
  public void readComplete() {
    for (int i = 0; i < batchReceivers.size(); i++) {
      batchReceivers.get(i).datagramsRead();
    }
    batchReceivers.clear();
    if (!earlyDatagrams.isEmpty()) {
      expire(clockNs.getAsLong());
    }
  }

  private boolean isFinished(long quarterId) {
    for (int i = 0; i < finishedCount; i++) {
      if (finishedIds[i] == quarterId) {
        return true;
      }
    }
    return false;
  }

  private DatagramOutcome bufferEarly(long quarterId, ByteBuf payload) {
    long nowNs = clockNs.getAsLong();
    expire(nowNs);
    int length = payload.readableBytes();
    if (earlyDatagrams.size() >= limits.datagrams() || earlyBytes + length > limits.bytes()) {
      return DatagramOutcome.EARLY_FULL;
    }
    earlyBytes += length;
    earlyDatagrams.add(
        new EarlyDatagram(quarterId, payload.copy(), nowNs + limits.age().toNanos()));
    return DatagramOutcome.HELD;
  }

  private void expire(long nowNs) {
    EarlyDatagram oldest = earlyDatagrams.peek();
    while (oldest != null && nowNs - oldest.expiresNs() >= 0) {
      drop(earlyDatagrams.remove());
      oldest = earlyDatagrams.peek();
    }
  }

  private void drop(EarlyDatagram datagram) {
    earlyBytes -= datagram.payload().readableBytes();
    datagram.payload().release();
    count(DatagramOutcome.EARLY_EXPIRED);
  }

  /// The number of buffered datagrams.
  public int held() {
    return earlyDatagrams.size();
  }

  private DatagramOutcome count(DatagramOutcome outcome) {
    int index = outcome.ordinal();
    outcomeCounts.setRelease(index, outcomeCounts.getPlain(index) + 1);
    return outcome;
  }

  /// The number of datagrams with this outcome. Thread-safe.
  public long total(DatagramOutcome outcome) {
    return outcomeCounts.getAcquire(outcome.ordinal());
  }

  /// Drops the buffered datagrams, and unregisters all requests.
  @Override
  public void close() {
    while (!earlyDatagrams.isEmpty()) {
      drop(earlyDatagrams.remove());
    }
    open.clear();
    batchReceivers.clear();
  }
}
