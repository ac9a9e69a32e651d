package org.vexor.serve.stream.history;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.vexor.turbine.entries.StreamEvent;

/// A ring buffer of the live events that some consumer has not received yet, addressed by sequence
/// number. When the entry batches exceed a byte limit, the oldest ones are evicted: each is
/// replaced by a [StreamEvent.Evicted] event, which lacks the contents.
final class EventLog {
  /// The maximum number of events: about 45 minutes of mainnet traffic.
  static final int CAPACITY = 1 << 18;

  private final @Nullable StreamEvent[] events = new StreamEvent[CAPACITY];
  private final long maxBytes;
  private long first;
  private long firstInMemory;
  private long end;
  private long batchBytes;

  EventLog(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /// Appends an event, and evicts the oldest batches until the byte limit is met. The log must not
  /// be full.
  void append(StreamEvent event) {
    events[index(end++)] = event;
    batchBytes += batchBytesOf(event);
    for (; batchBytes > maxBytes; firstInMemory++) {
      batchBytes -= batchBytesOf(get(firstInMemory));
      events[index(firstInMemory)] = StreamEvent.Evicted.of(get(firstInMemory));
    }
  }

  /// Whether the batches take more than half of the byte limit.
  boolean isHalfFull() {
    return batchBytes > maxBytes / 2;
  }

  /// Removes the events whose sequence number is below `sequence`.
  void trim(long sequence) {
    for (; first < sequence; first++) {
      batchBytes -= batchBytesOf(get(first));
      events[index(first)] = null;
    }
    firstInMemory = Math.max(firstInMemory, first);
  }

  StreamEvent get(long sequence) {
    return Objects.requireNonNull(events[index(sequence)]);
  }

  /// The sequence number of the oldest event in the log.
  long first() {
    return first;
  }

  /// The sequence number below which all batches have been evicted.
  long firstInMemory() {
    return firstInMemory;
  }

  /// The sequence number that the next appended event will get.
  long end() {
    return end;
  }

  private static int index(long sequence) {
    return (int) sequence & (CAPACITY - 1);
  }

  private static int batchBytesOf(StreamEvent event) {
    return event instanceof StreamEvent.Batch batch ? batch.bytes().length : 0;
  }
}
