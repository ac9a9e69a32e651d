package org.vexor.tpu.leader;

import static org.vexor.solana.Epochs.LEADER_WINDOW_SLOTS;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongFunction;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;

/// Selects the leaders to send to, from the current slot, the leader schedule and the known leader
/// addresses. Thread-safe.
public final class LeaderTracker {
  /// The maximum number of leader windows (a leader's consecutive slots) that are searched for
  /// reachable leaders.
  private static final int MAX_WINDOWS = 2 * FanOut.MOST_LEADERS;

  /// A slot that stands still for longer than this is reported. Skipped slots explain less.
  private static final long STALL_NS = 10_000_000_000L;

  private final SlotClock clock;
  private final LongFunction<Optional<Pubkey>> leaderOfSlot;
  private final LeaderContacts contacts;
  private final FanOut fanOut;
  private final LeaderFilter filter;

  /// Creates a tracker that looks up leaders in a [ScheduleBook].
  public LeaderTracker(
      SlotClock clock, ScheduleBook schedules, LeaderContacts contacts, FanOut fanOut) {
    this(clock, schedules::leader, contacts, fanOut);
  }

  /// Creates a tracker.
  ///
  /// @param leaderOfSlot returns the leader of a slot; must be thread-safe and must not block
  public LeaderTracker(
      SlotClock clock,
      LongFunction<Optional<Pubkey>> leaderOfSlot,
      LeaderContacts contacts,
      FanOut fanOut) {
    this(clock, leaderOfSlot, contacts, fanOut, LeaderFilter.ALL);
  }

  /// Creates a tracker that selects only the leaders that `filter` allows.
  ///
  /// @param leaderOfSlot returns the leader of a slot; must be thread-safe and must not block
  public LeaderTracker(
      SlotClock clock,
      LongFunction<Optional<Pubkey>> leaderOfSlot,
      LeaderContacts contacts,
      FanOut fanOut,
      LeaderFilter filter) {
    this.filter = filter;
    this.clock = clock;
    this.leaderOfSlot = leaderOfSlot;
    this.contacts = contacts;
    this.fanOut = fanOut;
  }

  /// Selects the leaders to send to at `nowNs`, which is in the time base of the slot clock.
  public LeaderPlan plan(long nowNs) {
    Optional<SlotEstimate> estimate = clock.estimate(nowNs);
    if (estimate.isEmpty()) {
      return new LeaderPlan(estimate, List.of(), List.of(), List.of(new Trouble.NoSlot()));
    }
    return plan(estimate.get());
  }

  private LeaderPlan plan(SlotEstimate estimate) {
    // The number of windows that normally suffices. The search goes further only if leaders repeat
    // or are unreachable.
    int windowCount = fanOut.leaders() + fanOut.warmWindows();
    var builder = new PlanBuilder(estimate.latest() + (long) windowCount * LEADER_WINDOW_SLOTS);
    if (estimate.basis() == SlotEstimate.Basis.COASTING) {
      builder.troubles.add(new Trouble.Coasting(estimate.ageNs()));
    } else if (estimate.ageNs() > STALL_NS) {
      builder.troubles.add(new Trouble.Stalled(estimate.slot(), estimate.ageNs()));
    }
    // Add the leaders that may be current, most likely first: forwards from the estimated slot,
    // then backwards.
    long latestWithOverlap = estimate.latest() + fanOut.overlapSlots();
    for (long slot = estimate.slot(); slot <= latestWithOverlap; slot++) {
      builder.addTarget(slot);
    }
    for (long slot = estimate.slot() - 1; slot >= Math.max(0, estimate.earliest()); slot--) {
      builder.addTarget(slot);
    }
    long nextWindowStart = Epochs.leaderWindowStart(latestWithOverlap) + LEADER_WINDOW_SLOTS;
    for (int i = 0; i < MAX_WINDOWS && builder.targets.size() < fanOut.leaders(); i++) {
      builder.addTarget(nextWindowStart);
      nextWindowStart += LEADER_WINDOW_SLOTS;
    }
    for (int i = 0; i < fanOut.warmWindows(); i++) {
      builder.addWarmLeader(nextWindowStart);
      nextWindowStart += LEADER_WINDOW_SLOTS;
    }
    return builder.build(estimate);
  }

  /// Collects the distinct leaders and the problems of one plan.
  private final class PlanBuilder {
    private final SequencedMap<Pubkey, PlannedLeader> targets = new LinkedHashMap<>();

    /// The upcoming leaders to connect to in advance.
    private final SequencedMap<Pubkey, PlannedLeader> warm = new LinkedHashMap<>();

    private final SequencedMap<Pubkey, Trouble> unreachable = new LinkedHashMap<>();
    private final List<Trouble> troubles = new ArrayList<>();
    private final long lastNeededSlot;
    private boolean isMissingScheduleReported;

    /// Creates an empty builder.
    ///
    /// @param lastNeededSlot a missing schedule beyond this slot is not reported
    PlanBuilder(long lastNeededSlot) {
      this.lastNeededSlot = lastNeededSlot;
    }

    void addTarget(long slot) {
      if (targets.size() < FanOut.MOST_LEADERS) {
        add(targets, slot);
      }
    }

    void addWarmLeader(long slot) {
      add(warm, slot);
    }

    private void add(SequencedMap<Pubkey, PlannedLeader> selected, long slot) {
      Optional<Pubkey> leader = leaderOfSlot.apply(slot);
      if (leader.isEmpty()) {
        if (!isMissingScheduleReported && slot <= lastNeededSlot) {
          isMissingScheduleReported = true;
          troubles.add(new Trouble.NoSchedule(slot));
        }
        return;
      }
      Pubkey identity = leader.get();
      if (targets.containsKey(identity) || warm.containsKey(identity) || !filter.allows(identity)) {
        return;
      }
      contacts
          .contact(identity)
          .filter(LeaderContact::isReachable)
          .ifPresentOrElse(
              contact -> selected.put(identity, new PlannedLeader(slot, contact)),
              () -> unreachable.putIfAbsent(identity, new Trouble.NoAddress(identity, slot)));
    }

    LeaderPlan build(SlotEstimate estimate) {
      troubles.addAll(unreachable.values());
      return new LeaderPlan(
          Optional.of(estimate),
          List.copyOf(targets.values()),
          List.copyOf(warm.values()),
          troubles);
    }
  }
}
