package org.vexor.tpu.history;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.tpu.history.HistoryListener.Step;
import org.vexor.tpu.send.Ending;
import org.vexor.tpu.send.LossReason;
import org.vexor.tpu.send.SendListener;
import org.vexor.tpu.send.TpuTarget;

/// Records the delivery and outcome of recent transactions. Pass it to the sender as its listener,
/// call [#accepted] before each submission, and report inclusions with [#seen]. Thread-safe, with
/// striped locks.
public final class TransactionHistory implements SendListener {
  /// The default capacity: about 40 MB, and eight minutes at 128 transactions/s.
  public static final int DEFAULT_STORIES = 1 << 16;

  /// The size of a sender's connection cache.
  private static final int MOST_LEADERS = 1_024;

  private static final int SHELVES = 16;

  private final Shelf[] shelves = new Shelf[SHELVES];
  private final LeaderTable leaders = new LeaderTable(MOST_LEADERS);
  private final LongAdder[] counts = new LongAdder[Step.values().length];
  private final LongSupplier clockNs;
  private final LongSupplier slotNow;
  private final LongFunction<Optional<Pubkey>> leaderOfSlot;
  private final HistoryListener listener;

  /// @param stories the number of transactions to keep, at least 16
  /// @param clockNs monotonic nanoseconds
  /// @param slotNow the current slot; negative if unknown
  /// @param leaderOfSlot attributes a landed transaction to a leader
  public TransactionHistory(
      int stories,
      LongSupplier clockNs,
      LongSupplier slotNow,
      LongFunction<Optional<Pubkey>> leaderOfSlot,
      HistoryListener listener) {
    if (stories < SHELVES) {
      throw new IllegalArgumentException(
          "the history capacity must be at least " + SHELVES + ", got " + stories);
    }
    for (int i = 0; i < SHELVES; i++) {
      shelves[i] = new Shelf(stories / SHELVES);
    }
    for (int i = 0; i < counts.length; i++) {
      counts[i] = new LongAdder();
    }
    this.clockNs = clockNs;
    this.slotNow = slotNow;
    this.leaderOfSlot = leaderOfSlot;
    this.listener = listener;
  }

  /// Records that a transaction is about to be submitted.
  ///
  /// @return false if it already has an entry, which is kept
  public boolean accepted(Signature signature) {
    return begin(signature, Stage.ACCEPTED, Step.ACCEPTED, "");
  }

  /// Removes the entry of a transaction in [Stage#ENDED], so that a new submission starts afresh.
  public void forgetIfEnded(Signature signature) {
    shelf(signature).removeIfEnded(signature);
  }

  /// Records that a transaction was not accepted.
  ///
  /// @return false if it already has an entry, which is kept
  public boolean refused(Signature signature, String why) {
    return begin(signature, Stage.REFUSED, Step.REFUSED, why);
  }

  private boolean begin(Signature signature, Stage stage, Step step, String why) {
    StoryDraft story = new StoryDraft(signature, stage, why, clockNs.getAsLong());
    boolean isNew = shelf(signature).begin(signature, story);
    if (isNew) {
      tell(signature, step, why);
    }
    return isNew;
  }

  /// Records that the sender refused a transaction after [#accepted].
  public void rejected(Signature signature, String why) {
    end(signature, Stage.REFUSED, Step.REFUSED, why);
  }

  /// Records the inclusion of a transaction in a block.
  ///
  /// @return true if it has an entry and was not in a block before
  public boolean seen(Signature signature, Sighting sighting) {
    Optional<Boolean> isFirst =
        shelf(signature)
            .with(
                signature,
                story -> {
                  boolean first = story.seen(sighting);
                  if (first) {
                    credit(story, sighting);
                  }
                  return first;
                });
    if (!isFirst.orElse(false)) {
      return false;
    }
    tell(
        signature,
        Step.SEEN,
        "slot "
            + sighting.slot()
            + sighting.error().map(e -> ", execution failed: " + e).orElse(""));
    return true;
  }

  private void credit(StoryDraft story, Sighting sighting) {
    leaderOfSlot
        .apply(sighting.slot())
        .filter(story::wasSentTo)
        .ifPresent(leader -> leaders.landed(leader, sighting.atNs() - story.acceptedNs()));
  }

  @Override
  public void queued(Signature signature, TpuTarget target) {
    long nowNs = clockNs.getAsLong();
    long slot = slotNow.getAsLong();
    step(signature, Step.QUEUED, target, story -> story.queued(target, slot, nowNs));
  }

  @Override
  public void sent(Signature signature, TpuTarget target, long waitedNs) {
    long nowNs = clockNs.getAsLong();
    leaders.sent(target.identity());
    step(signature, Step.SENT, target, story -> story.sent(target, nowNs));
  }

  @Override
  public void acknowledged(Signature signature, TpuTarget target, long tookNs) {
    long nowNs = clockNs.getAsLong();
    ToLongFunction<StoryDraft> acknowledge = story -> story.acknowledged(target, nowNs);
    shelf(signature)
        .with(signature, acknowledge::applyAsLong)
        .filter(ns -> ns >= 0)
        .ifPresent(ns -> leaders.acknowledged(target.identity(), ns));
    tell(signature, Step.ACKNOWLEDGED, target.toString());
  }

  @Override
  public void lost(Signature signature, TpuTarget target, LossReason reason, String detail) {
    String why = detail.isEmpty() ? reason.name() : reason + ": " + detail;
    shelf(signature)
        .with(
            signature,
            story -> {
              story.lost(target, why);
              return true;
            });
    tell(signature, Step.LOST, target + ": " + why);
  }

  @Override
  public void ended(Signature signature, Ending ending) {
    switch (ending) {
      case LANDED -> {} // already recorded by seen()
      case EXPIRED -> end(signature, Stage.EXPIRED, Step.EXPIRED, ending.name());
      case TIMED_OUT, DELIVERED, UNDELIVERED, CANCELLED, CLOSED ->
          end(signature, Stage.ENDED, Step.ENDED, ending.name());
    }
  }

  /// Emits no event for a transaction that has ended or was evicted.
  private void end(Signature signature, Stage stage, Step step, String why) {
    if (shelf(signature).with(signature, story -> story.end(stage, why)).orElse(false)) {
      tell(signature, step, why);
    }
  }

  /// Records the commitment of the block that holds a transaction.
  ///
  /// @param commitment `processed`, `confirmed` or `finalized`
  public void reached(Signature signature, String commitment) {
    boolean isNew =
        shelf(signature).with(signature, story -> story.reached(commitment)).orElse(false);
    if (isNew && !commitment.equals("processed")) {
      tell(signature, commitment.equals("finalized") ? Step.FINALIZED : Step.CONFIRMED, "");
    }
  }

  /// Records that the transaction's block was on a dead fork.
  public void dropped(Signature signature, String why) {
    if (shelf(signature).with(signature, StoryDraft::dropped).orElse(false)) {
      tell(signature, Step.DROPPED, why);
    }
  }

  /// Records that a transaction has not landed and no longer can.
  public void expired(Signature signature, String why) {
    end(signature, Stage.EXPIRED, Step.EXPIRED, why);
  }

  /// Records that a transaction is abandoned with an unknown outcome.
  public void givenUp(Signature signature, String why) {
    end(signature, Stage.ENDED, Step.ENDED, why);
  }

  private void step(Signature signature, Step step, TpuTarget target, Consumer<StoryDraft> to) {
    shelf(signature)
        .with(
            signature,
            story -> {
              to.accept(story);
              return true;
            });
    tell(signature, step, target.toString());
  }

  private void tell(Signature signature, Step step, String detail) {
    counts[step.ordinal()].increment();
    listener.step(signature, step, detail);
  }

  /// The history of a transaction; empty if it is unknown or was evicted.
  public Optional<TransactionStory> find(Signature signature) {
    return shelf(signature).with(signature, StoryDraft::story);
  }

  /// The most recently submitted transactions, newest first.
  public List<TransactionStory> latest(int most) {
    return Stream.of(shelves)
        .flatMap(shelf -> shelf.latest(most).stream())
        .sorted(Comparator.comparingLong(TransactionStory::acceptedNs).reversed())
        .limit(most)
        .toList();
  }

  /// The statistics of the most recently used leaders.
  public List<LeaderStatistics> leaders() {
    return leaders.all();
  }

  /// A snapshot of the counters.
  public HistoryCounts counts() {
    Map<Step, Long> steps = new EnumMap<>(Step.class);
    for (Step step : Step.values()) {
      steps.put(step, counts[step.ordinal()].sum());
    }
    long open = 0;
    long kept = 0;
    long forgotten = 0;
    long forgottenOpen = 0;
    for (Shelf shelf : shelves) {
      open += shelf.open();
      kept += shelf.kept();
      forgotten += shelf.forgotten();
      forgottenOpen += shelf.forgottenOpen();
    }
    return new HistoryCounts(steps, open, kept, forgotten, forgottenOpen);
  }

  /// Signatures are uniformly distributed, so the first byte selects the stripe.
  private Shelf shelf(Signature signature) {
    return shelves[signature.byteAt(0) & (SHELVES - 1)];
  }
}
