package org.vexor.serve.stream.nats;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;

/// Records recent JetStream acknowledgements, to detect which messages a NATS server has lost.
/// JetStream acknowledges a message before it is on disk, so a power failure can lose the last
/// minutes of messages. Not thread-safe.
final class AckHistory {
  /// The range of slots whose messages were lost.
  ///
  /// @param checkpoint the slot up to which the finalized chain is still in the stream
  record Loss(long firstSlot, long lastSlot, long checkpoint) {}

  /// Summarizes a run of consecutive acknowledgements.
  ///
  /// @param sequence the highest sequence number acknowledged so far
  /// @param id the ID of the message with that sequence number
  /// @param firstSlot the lowest slot of the run's messages
  /// @param lastSlot the highest slot of the run's messages
  /// @param checkpointBefore the slot up to which the finalized chain was in the stream before the
  ///   run
  private record Mark(
      long sequence, String id, long firstSlot, long lastSlot, long checkpointBefore) {}

  /// The maximum number of marks, which covers about an hour of mainnet traffic.
  private static final int MAX_MARKS = 1 << 15;

  private final ArrayDeque<Mark> marks = new ArrayDeque<>();

  /// Whether the next acknowledgement is merged into the latest mark.
  private boolean isOpen;

  /// Records an acknowledgement.
  ///
  /// @param checkpoint the slot up to which the finalized chain was in the stream before this
  ///   message
  void add(long sequence, String id, long slot, long checkpoint) {
    Mark last = marks.peekLast();
    boolean isHighest = last == null || sequence > last.sequence();
    Mark open = isOpen ? marks.pollLast() : null;
    marks.add(
        new Mark(
            last == null || isHighest ? sequence : last.sequence(),
            last == null || isHighest ? id : last.id(),
            open == null ? slot : Math.min(slot, open.firstSlot()),
            open == null ? slot : Math.max(slot, open.lastSlot()),
            open == null ? checkpoint : open.checkpointBefore()));
    isOpen = true;
    if (marks.size() > MAX_MARKS) {
      marks.removeFirst();
    }
  }

  /// Closes the latest mark, so that the next acknowledgement starts a new one.
  void closeMark() {
    isOpen = false;
  }

  /// The highest acknowledged sequence number; 0 if nothing has been acknowledged.
  long highest() {
    return marks.isEmpty() ? 0 : marks.getLast().sequence();
  }

  /// Compares the marks with the stream, and removes the marks whose messages the server has lost.
  ///
  /// @return the loss; empty if nothing was lost
  Optional<Loss> verify(Broker broker) throws IOException {
    long lastSequence = broker.lastSequence();
    int lost = 0;
    Optional<Loss> loss = Optional.empty();
    for (Mark mark : marks.reversed()) {
      if (mark.sequence() <= lastSequence
          && broker.idAt(mark.sequence()).map(mark.id()::equals).orElse(true)) {
        break;
      }
      lost++;
      loss =
          Optional.of(
              new Loss(
                  Math.min(mark.firstSlot(), loss.map(Loss::firstSlot).orElse(Long.MAX_VALUE)),
                  Math.max(mark.lastSlot(), loss.map(Loss::lastSlot).orElse(-1L)),
                  mark.checkpointBefore()));
    }
    for (; lost > 0; lost--) {
      marks.removeLast();
    }
    closeMark();
    return loss;
  }

  void clear() {
    marks.clear();
    closeMark();
  }
}
