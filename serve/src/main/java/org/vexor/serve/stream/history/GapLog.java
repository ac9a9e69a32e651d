package org.vexor.serve.stream.history;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.vexor.turbine.store.ChainEntry;

/// Counts gaps and keeps the most recent ones, however old they are. Thread-safe and lock-free.
public final class GapLog {
  private static final int MAX_RECENT = 20;

  /// A gap, and the monotonic time at which it was added.
  public record Entry(ChainEntry.Gap gap, long atNs) {}

  /// The totals of all gaps, and the most recent distinct ones, newest first.
  public record Snapshot(long gaps, long slots, List<Entry> recent) {
    public static final Snapshot EMPTY = new Snapshot(0, 0, List.of());
  }

  private final AtomicReference<Snapshot> current = new AtomicReference<>(Snapshot.EMPTY);

  /// Counts a gap. It replaces an equal recent one, since many consumers may miss the same slots.
  public void add(ChainEntry.Gap gap, long nowNs) {
    current.updateAndGet(
        previous ->
            new Snapshot(
                previous.gaps() + 1,
                previous.slots() + gap.lastSlot() - gap.firstSlot() + 1,
                Stream.concat(
                        Stream.of(new Entry(gap, nowNs)),
                        previous.recent().stream().filter(entry -> !entry.gap().equals(gap)))
                    .limit(MAX_RECENT)
                    .toList()));
  }

  public Snapshot snapshot() {
    return Objects.requireNonNull(current.get());
  }
}
