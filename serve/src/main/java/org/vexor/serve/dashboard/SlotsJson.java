package org.vexor.serve.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;
import org.vexor.turbine.block.SlotProgress;
import org.vexor.turbine.block.SlotProgress.Slot;
import org.vexor.turbine.verify.SlotLeaders;

/// Supplies the JSON of the dashboard topic `slots`: the progress of recent slots, the last
/// finalized slot, and the leaders of the recent and the next few leader windows. A leader window
/// is the run of consecutive slots that the schedule assigns to one leader.
///
/// While no new slot appears, the field `staleSeconds` gives the age of the values. It is measured
/// between calls of [#get], which the feed makes every few seconds. Not thread-safe.
public final class SlotsJson implements Supplier<JsonNode> {
  private static final int MAX_SLOTS = 64;
  private static final int WINDOWS_AHEAD = 6;

  /// Longer than several skipped leader windows.
  private static final int STALE_AFTER_SECONDS = 10;

  private final SlotProgress progress;
  private final LongSupplier finalizedSlot;
  private final SlotLeaders leaders;
  private final LongSupplier clockNs;
  private Set<Long> knownSlots = Set.of();
  private long lastNewSlotNs;

  /// Creates the supplier.
  ///
  /// @param finalizedSlot supplies the last finalized slot, or a negative number if it is unknown
  public SlotsJson(
      SlotProgress progress,
      LongSupplier finalizedSlot,
      SlotLeaders leaders,
      LongSupplier clockNs) {
    this.progress = progress;
    this.finalizedSlot = finalizedSlot;
    this.leaders = leaders;
    this.clockNs = clockNs;
  }

  @Override
  public ObjectNode get() {
    List<Slot> allSlots = progress.slots();
    List<Slot> recentSlots =
        allSlots.subList(Math.max(0, allSlots.size() - MAX_SLOTS), allSlots.size());
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    long finalized = finalizedSlot.getAsLong();
    json.put("final", finalized);
    NavigableSet<Long> chain = new TreeSet<>();
    for (long slot = finalized; slot >= 0 && chain.add(slot); ) {
      slot = progress.parentSlot(slot);
    }
    ArrayNode slots = json.putArray("slots");
    for (Slot slot : recentSlots) {
      slots
          .addArray()
          .add(slot.slot())
          .add(slot.received())
          .add(slot.recovered())
          .add(slot.missing())
          .add(slot.state().ordinal())
          .add(TimeUnit.NANOSECONDS.toMillis(slot.durationNs()))
          .add(outcome(slot.slot(), chain));
    }
    Set<Long> previousSlots = knownSlots;
    knownSlots = allSlots.stream().map(Slot::slot).collect(Collectors.toSet());
    if (!knownSlots.equals(previousSlots)) {
      lastNewSlotNs = clockNs.getAsLong();
    }
    if (!recentSlots.isEmpty()) {
      long ageSeconds = TimeUnit.NANOSECONDS.toSeconds(clockNs.getAsLong() - lastNewSlotNs);
      if (ageSeconds >= STALE_AFTER_SECONDS) {
        json.put("staleSeconds", ageSeconds);
      }
      addSkippedWithoutShreds(json.putArray("skipped"), recentSlots.getLast().slot(), chain);
      addLeaders(
          json.putArray("leaders"), recentSlots.getFirst().slot(), recentSlots.getLast().slot());
    }
    return json;
  }

  /// Adds the recent skipped slots of which no shred has arrived, and which `slots` therefore
  /// lacks.
  private void addSkippedWithoutShreds(ArrayNode json, long newestSlot, NavigableSet<Long> chain) {
    for (long slot = Math.max(0, newestSlot - MAX_SLOTS + 1); slot < newestSlot; slot++) {
      if (!knownSlots.contains(slot) && outcome(slot, chain).equals("skipped")) {
        json.add(slot);
      }
    }
  }

  /// Returns `finalized`, `aborted` or `skipped`, or an empty string if that is not known.
  ///
  /// @param chain the last finalized slot and its ancestors, up to the first one without a block
  private String outcome(long slot, NavigableSet<Long> chain) {
    if (chain.contains(slot)) {
      return "finalized";
    }
    if (progress.isAborted(slot)) {
      return "aborted";
    }
    return chain.lower(slot) != null && chain.higher(slot) != null ? "skipped" : "";
  }

  /// Adds the first slot and the leader of each leader window, from the window of `oldestSlot` to
  /// [#WINDOWS_AHEAD] windows after that of `newestSlot`. The list starts at most [#MAX_SLOTS]
  /// windows back, even if the recent slots are far apart.
  private void addLeaders(ArrayNode json, long oldestSlot, long newestSlot) {
    int windowSlots = Epochs.LEADER_WINDOW_SLOTS;
    byte[] leaderKey = new byte[Pubkey.LENGTH];
    long lastWindow = newestSlot / windowSlots + WINDOWS_AHEAD;
    for (long windowIndex =
            Math.max(oldestSlot / windowSlots, newestSlot / windowSlots - MAX_SLOTS);
        windowIndex <= lastWindow;
        windowIndex++) {
      if (leaders.leader(windowIndex * windowSlots, leaderKey)) {
        json.addArray().add(windowIndex * windowSlots).add(Pubkey.of(leaderKey).toString());
      }
    }
  }
}
