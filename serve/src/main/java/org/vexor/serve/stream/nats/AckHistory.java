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
  private boolean isLatestMarkOpen;

  /// Records the acknowledgement of the message with this sequence number, ID and slot.
  ///
  /// @param checkpoint the checkpoint before this message
  void add(long sequence, String id, long slot, long checkpoint) {
    Mark latestMark = marks.peekLast();
    boolean isHighest = latestMark == null || sequence > latestMark.sequence();
    Mark openMark = isLatestMarkOpen ? marks.pollLast() : null;
    marks.add(
        new Mark(
            latestMark == null || isHighest ? sequence : latestMark.sequence(),
            latestMark == null || isHighest ? id : latestMark.id(),
            openMark == null ? slot : Math.min(slot, openMark.firstSlot()),
            openMark == null ? slot : Math.max(slot, openMark.lastSlot()),
            openMark == null ? checkpoint : openMark.checkpointBefore()));
    isLatestMarkOpen = true;
    if (marks.size() > MAX_MARKS) {
      marks.removeFirst();
    }
  }

  /// Closes the latest mark, so that the next acknowledgement starts a new one.
  void closeMark() {
    isLatestMarkOpen = false;
  }

  /// The highest acknowledged sequence number; 0 if nothing has been acknowledged.
  long highestSequence() {
    return marks.isEmpty() ? 0 : marks.getLast().sequence();
  }

  /// Compares the marks with the stream, newest first, and removes the marks whose messages the
  /// server has lost. A mark is lost if the stream ends before its sequence number, or has a
  /// different message there.
  ///
  /// @return the loss; empty if nothing was lost
  Optional<Loss> detectLoss(Broker broker) throws IOException {
    long lastSequence = broker.lastSequence();
    int lostMarkCount = 0;
    Optional<Loss> loss = Optional.empty();
    for (Mark mark : marks.reversed()) {
      if (mark.sequence() <= lastSequence
          && broker.idAt(mark.sequence()).map(mark.id()::equals).orElse(true)) {
        break;
      }
      lostMarkCount++;
      loss =
          Optional.of(
              new Loss(
                  Math.min(mark.firstSlot(), loss.map(Loss::firstSlot).orElse(Long.MAX_VALUE)),
                  Math.max(mark.lastSlot(), loss.map(Loss::lastSlot).orElse(-1L)),
                  mark.checkpointBefore()));
    }
    for (; lostMarkCount > 0; lostMarkCount--) {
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
