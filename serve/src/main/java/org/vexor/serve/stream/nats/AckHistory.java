package org.vexor.serve.stream.nats;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;

/// Records recent acknowledgements, to detect which messages a server has lost. JetStream
/// acknowledges a message before it is on disk, so a power failure can lose the last minutes. Not
/// thread-safe.
final class AckHistory {
  /// The lost messages.
  ///
  /// @param checkpoint the slot up to which the finalized chain is still in the stream
  record Loss(long firstSlot, long lastSlot, long checkpoint) {}

  /// The highest sequence number at some time, and the slots published since the previous mark.
  ///
  /// @param checkpointBefore the checkpoint at the previous mark
  private record Mark(
      long sequence, String id, long firstSlot, long lastSlot, long checkpointBefore) {}

  /// About an hour of mainnet.
  private static final int MAX_MARKS = 1 << 15;

  private final ArrayDeque<Mark> marks = new ArrayDeque<>();

  /// Whether the latest mark takes further acknowledgements.
  private boolean isOpen;

  /// Records an acknowledgement.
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

  /// Starts a new mark with the next acknowledgement.
  void closeMark() {
    isOpen = false;
  }

  /// The highest acknowledged sequence number; 0 if nothing has been acknowledged.
  long highest() {
    return marks.isEmpty() ? 0 : marks.getLast().sequence();
  }

  /// Compares the marks with the stream, and removes the marks whose messages the server has lost.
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
