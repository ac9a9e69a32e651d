package org.vexor.tpu.leader;

import static org.vexor.solana.Epochs.LEADER_WINDOW_SLOTS;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.LongFunction;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;

/// Selects the leaders to send to, from the current slot, the leader schedule and the known leader
/// addresses. Thread-safe.
public final class LeaderTracker {
  /// The maximum number of leader windows (a leader's consecutive slots) that are searched for
  /// reachable leaders.
  private static final int MAX_WINDOWS = 2 * FanOut.MAX_LEADERS;

  /// A slot that stands still for longer than this is reported. Skipped slots explain less.
  private static final long STALL_NS = 10_000_000_000L;

  /// Once a leader has been excluded, only leaders whose window starts within this many slots are
  /// sent to. Agave discards transactions that arrive 20 or more slots before its window
  /// (`HOLD_TRANSACTIONS_SLOT_OFFSET`).
  private static final long HOLD_SLOTS = 16;

  /// How far the cluster is normally ahead of the estimated slot at most.
  private static final long MAX_MARGIN_SLOTS = 2;

  /// How far ahead the next allowed leader is searched for.
  private static final long LOOKAHEAD_SLOTS = 1_024;

  private final SlotClock clock;
  private final LongFunction<Optional<Pubkey>> leaderOfSlot;
  private final LeaderContacts contacts;
  private final FanOut fanOut;
  private final LeaderFilter filter;
  private final SharedAddresses sharedAddresses;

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
    this.sharedAddresses = new SharedAddresses(leaderOfSlot, contacts);
    this.clock = clock;
    this.leaderOfSlot = leaderOfSlot;
    this.contacts = contacts;
    this.fanOut = fanOut;
  }

  /// Selects the leaders to send to at `nowNs`, which is in the time base of the slot clock.
  public LeaderPlan plan(long nowNs) {
    Optional<SlotEstimate> estimate = clock.estimate(nowNs);
    return estimate.isEmpty()
        ? new LeaderPlan(estimate, List.of(), List.of(), List.of(new LeaderProblem.NoSlot()))
        : select(estimate.get(), nowNs).build(estimate.get());
  }

  /// Returns whether a recent plan has targets, and was made for the current range of slots. With a
  /// filter it never is, since the filter may have changed.
  public boolean isCurrent(LeaderPlan plan, long nowNs) {
    if (isFiltering() || plan.targets().isEmpty()) {
      return false;
    }
    SlotEstimate then = plan.estimate().orElseThrow();
    SlotEstimate now = clock.estimate(nowNs).orElseThrow();
    return now.slot() == then.slot()
        && now.earliest() == then.earliest()
        && now.latest() == then.latest();
  }

  private PlanBuilder select(SlotEstimate estimate, long nowNs) {
    SlotEstimate basis = estimate;
    if (basis.basis() == SlotEstimate.Basis.COASTING
        && leaderOfSlot.apply(basis.slot()).isEmpty()) {
      // The extrapolation has passed the known schedules. Assume that the cluster has stalled.
      long slot = clock.lastReportedSlot();
      basis =
          new SlotEstimate(
              slot, slot, slot + SlotTrack.MAX_SKIPPED_SLOTS, basis.basis(), basis.ageNs());
    }
    if (isFiltering()) {
      sharedAddresses.refresh(basis.slot(), nowNs);
    }
    return select(basis);
  }

  @SuppressWarnings("ReferenceEquality") // Only the constant is known to allow every leader.
  private boolean isFiltering() {
    return filter != LeaderFilter.ALL;
  }

  /// Returns whether a leader may receive transactions at `tpu`: the filter allows it, and allows
  /// every leader around the slot of the latest [#plan] that has the same address. Does not block.
  public boolean allows(Pubkey leader, InetSocketAddress tpu) {
    return filter.allows(leader) && sharedAddresses.allAllowed(tpu, filter);
  }

  /// Returns whether the filter excludes all current leaders, and the next allowed one is so far
  /// ahead that it would discard a transaction.
  public boolean isWaitingForAllowedLeader(long nowNs) {
    return selectFiltered(nowNs).filter(selection -> selection.isWaiting).isPresent();
  }

  /// Describes how the filter delays or restricts sending at `nowNs`, beyond skipping the leaders
  /// that it excludes.
  public List<String> exclusions(long nowNs) {
    return selectFiltered(nowNs).map(PlanBuilder::exclusions).orElse(List.of());
  }

  private Optional<PlanBuilder> selectFiltered(long nowNs) {
    return isFiltering()
        ? clock.estimate(nowNs).map(estimate -> select(estimate, nowNs))
        : Optional.empty();
  }

  private PlanBuilder select(SlotEstimate estimate) {
    // The number of windows that normally suffices. The search goes further only if leaders repeat
    // or are unreachable.
    int windowCount = fanOut.leaders() + fanOut.warmWindows();
    var builder = new PlanBuilder(estimate.latest() + (long) windowCount * LEADER_WINDOW_SLOTS);
    if (estimate.basis() == SlotEstimate.Basis.COASTING || estimate.ageNs() > STALL_NS) {
      builder.troubles.add(new LeaderProblem.Coasting(estimate.ageNs()));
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
      if (builder.hasExcluded && nextWindowStart > estimate.slot() + HOLD_SLOTS) {
        break;
      }
      builder.addTarget(nextWindowStart);
      nextWindowStart += LEADER_WINDOW_SLOTS;
    }
    // A leader whose window may be over must not use up the only attempt of a transaction.
    long safeSlot = Math.min(estimate.latest(), estimate.slot() + MAX_MARGIN_SLOTS);
    if (builder.hasExcluded && builder.lastTargetSlot < safeSlot) {
      builder.targets.clear();
      while (builder.targets.isEmpty() && nextWindowStart <= estimate.slot() + LOOKAHEAD_SLOTS) {
        builder.addTarget(nextWindowStart);
        nextWindowStart += LEADER_WINDOW_SLOTS;
      }
      builder.isWaiting = true;
    }
    for (int i = 0; i < fanOut.warmWindows(); i++) {
      builder.addWarmLeader(nextWindowStart);
      nextWindowStart += LEADER_WINDOW_SLOTS;
    }
    return builder;
  }

  /// Collects the distinct leaders and the problems of one plan.
  private final class PlanBuilder {
    private final SequencedMap<Pubkey, PlannedLeader> targets = new LinkedHashMap<>();

    /// The upcoming leaders to connect to in advance.
    private final SequencedMap<Pubkey, PlannedLeader> warm = new LinkedHashMap<>();

    private final SequencedMap<Pubkey, LeaderProblem> unreachable = new LinkedHashMap<>();
    private final List<LeaderProblem> troubles = new ArrayList<>();
    private final long lastNeededSlot;
    private boolean isMissingScheduleReported;
    private boolean hasExcluded;

    /// Whether no current leader is allowed, so that the targets are too far ahead to be sent to.
    private boolean isWaiting;

    /// Allowed leaders that have the TPU address of an excluded one.
    private final Set<Pubkey> sharingAnAddress = new LinkedHashSet<>();

    /// The last slot of the targets' windows.
    private long lastTargetSlot = -1;

    /// Creates an empty builder.
    ///
    /// @param lastNeededSlot a missing schedule beyond this slot is not reported
    PlanBuilder(long lastNeededSlot) {
      this.lastNeededSlot = lastNeededSlot;
    }

    void addTarget(long slot) {
      if (targets.size() < FanOut.MAX_LEADERS) {
        add(targets, slot);
      }
      if (leaderOfSlot.apply(slot).filter(targets::containsKey).isPresent()) {
        lastTargetSlot =
            Math.max(lastTargetSlot, Epochs.leaderWindowStart(slot) + LEADER_WINDOW_SLOTS - 1);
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
          troubles.add(new LeaderProblem.NoSchedule(slot));
        }
        return;
      }
      Pubkey identity = leader.get();
      if (targets.containsKey(identity) || warm.containsKey(identity)) {
        return;
      }
      if (!filter.allows(identity)) {
        hasExcluded = true;
        return;
      }
      Optional<LeaderContact> contact =
          contacts.contact(identity).filter(LeaderContact::isReachable);
      if (contact.isEmpty()) {
        unreachable.putIfAbsent(identity, new LeaderProblem.NoAddress(identity, slot));
      } else if (contact.get().tpu().filter(tpu -> !allows(identity, tpu)).isPresent()) {
        hasExcluded = true;
        sharingAnAddress.add(identity);
      } else {
        selected.put(identity, new PlannedLeader(slot, contact.get()));
      }
    }

    List<String> exclusions() {
      List<String> messages = new ArrayList<>();
      if (isWaiting) {
        messages.add(
            targets.isEmpty()
                ? LeaderPlan.NONE_ALLOWED
                : "waiting for the next allowed leader, in slot "
                    + targets.firstEntry().getValue().slot());
      }
      for (Pubkey leader : sharingAnAddress) {
        messages.add(
            "leader " + leader + " is skipped: an excluded leader has the same TPU address");
      }
      return messages;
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
