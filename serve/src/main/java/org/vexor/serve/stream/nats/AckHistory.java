package org.vexor.serve.stream.nats;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;

/// Records recent JetStream acknowledgements, to detect which messages a NATS server has lost.
/// JetStream acknowledges a message before it is on disk, so a power failure can lose the last
/// minutes of messages. To save memory, consecutive acknowledgements are merged into a [Mark]. Not
/// thread-safe.
///
/// A checkpoint is the slot up to which all finalized blocks have been published.
final class AckHistory {
  /// The range of slots whose messages were lost.
  ///
  /// @param checkpoint the latest checkpoint that is not affected by the loss
  record Loss(long firstSlot, long lastSlot, long checkpoint) {}

  /// Summarizes a group of consecutive acknowledgements.
  ///
  /// @param sequence the highest sequence number that was acknowledged in this group or an earlier
  ///   one
  /// @param id the ID of the message with that sequence number
  /// @param firstSlot the lowest slot of the group's messages
  /// @param lastSlot the highest slot of the group's messages
  /// @param checkpointBefore the checkpoint before the group's first message
  private record Mark(
      long sequence, String id, long firstSlot, long lastSlot, long checkpointBefore) {}

  /// The maximum number of marks, which covers about an hour of mainnet traffic.
  private static final int MAX_MARKS = 1 << 15;

  private final ArrayDeque<Mark> marks = new ArrayDeque<>();

  /// Whether the next acknowledgement is merged into the latest mark.
  private boolean isOpen;

  /// Records the acknowledgement of the message with this sequence number, ID and slot.
  ///
  /// @param checkpoint the checkpoint before this message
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

  /// Compares the marks with the stream, newest first, and removes the marks whose messages the
  /// server has lost. A mark is lost if the stream ends before its sequence number, or has a
  /// different message there.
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
