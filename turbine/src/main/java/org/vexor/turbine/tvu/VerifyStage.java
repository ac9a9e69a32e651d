package org.vexor.turbine.tvu;

import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.packet.frame.FrameQueue;
import org.vexor.turbine.block.BlockAssembler;
import org.vexor.turbine.fec.ShredFate;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.repair.RepairDesk;
import org.vexor.turbine.repair.RepairedBlock;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.source.ShredSources;
import org.vexor.turbine.source.Standing;
import org.vexor.turbine.verify.ShredVerifier;

/// Verifies the shreds that passed the filter, and adds them to their blocks. Not thread-safe.
final class VerifyStage {
  private static final long PLAN_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /// The maximum number of repaired shreds per call of [#poll], so that a large repair backlog
  /// cannot delay the shreds from Turbine.
  private static final int REPAIRED_LIMIT = 64;

  private final SlotWindow window;
  private final BudgetedVerifier verifier;
  private final BlockAssembler assembler;
  private final IntakeCounters counters;
  private final ShredSink kept;
  private final ShredSink turbine;
  private final Optional<RepairDesk> repair;
  private final RepairPlanner planner;
  private final LongSupplier clockNs;
  private final ShredSources sources;
  private final ShredView received = new ShredView();
  private final ShredView repaired = new ShredView();
  private final ShredView sourced = new ShredView();
  private final FrameQueue.Taker onSourcedShred = this::onSourcedShred;
  private int source;
  private long nextPlanNs;

  VerifyStage(
      SlotWindow window,
      ShredVerifier verifier,
      BlockAssembler assembler,
      IntakeCounters counters,
      TvuReceiver.Wiring wiring) {
    this.window = window;

    this.assembler = assembler;
    this.counters = counters;
    kept = wiring.kept();
    turbine = wiring.turbine();
    repair = wiring.repair();
    sources = wiring.sources();
    clockNs = wiring.clockNs();
    nextPlanNs = clockNs.getAsLong();
    planner = new RepairPlanner(assembler, window);
    this.verifier = new BudgetedVerifier(verifier, counters, this::assemble, nextPlanNs);
  }

  /// Handles a datagram from Turbine that passed the filter.
  ///
  /// @param headers the datagram's parsed headers; the rest is copied only if it is needed
  /// @param sender the [org.vexor.packet.overload.SourceKey] of the sender's address
  void onShred(
      ShredView headers, MemorySegment datagram, long offset, long sender, long receivedNs) {
    // A shred that was already recovered can be discarded unverified, unless there are additional
    // sources. Then it counts in the source statistics, and may release a withheld copy for
    // forwarding, so it must be verified.
    if (sources.size() == 0 && assembler.discardIfLate(headers)) {
      return;
    }
    ShredRefusal _ = received.parse(datagram, offset, headers.datagramBytes());
    verifier.offer(received, sender, BudgetedVerifier.TURBINE, receivedNs);
  }

  /// Adds a verified shred to its block, and returns whether it was new.
  ///
  /// @param input [BudgetedVerifier#TURBINE], [BudgetedVerifier#REPAIR] or the index of an
  ///   additional source
  boolean assemble(ShredView shred, byte[] root, byte[] leaf, int input, long receivedNs) {
    boolean forbidsForwarding = input >= 0 && sources.source(input).staysHere();
    if (input != BudgetedVerifier.REPAIR) {
      window.seen(shred.slot());
      if (!forbidsForwarding) {
        turbine.accept(shred.bytes(), shred.base(), shred.length());
      }
    }
    sources.offering(forbidsForwarding);
    boolean isNew = assembler.add(shred, root, leaf, kept);
    Standing standing =
        switch (input) {
          case BudgetedVerifier.TURBINE -> sources.turbine();
          case BudgetedVerifier.REPAIR -> sources.repair();
          default -> sources.standing(input);
        };
    sources.offered(shred, isNew ? ShredFate.KEPT : ShredFate.DUPLICATE, standing, receivedNs);
    return isNew;
  }

  /// Does the periodic work: drains additional sources and repair, expires old slots, and plans
  /// repair.
  int poll() {
    int work = 0;
    for (source = 0; source < sources.size(); source++) {
      work += sources.drain(source, onSourcedShred);
    }
    work += assembler.expire() + (repair.isPresent() ? repair(repair.get()) : 0);
    long now = clockNs.getAsLong();
    verifier.tick(now);
    if (now - nextPlanNs >= 0) {
      nextPlanNs = now + PLAN_INTERVAL_NS;
      window.tick(now);
      assembler.focus(
          window.chain().nextSlot(),
          window.head() < 0 ? Long.MAX_VALUE : window.head() + SlotWindow.MAX_STEP);
      if (repair.isPresent()) {
        repair.get().publish(planner.plan(now));
      }
    }
    return work;
  }

  private void onSourcedShred(MemorySegment segment, long offset, int length, long receivedNs) {
    counters.sourced();
    ShredRefusal refusal = sourced.parse(segment, offset, length);
    if (refusal == ShredRefusal.NONE) {
      refusal = window.filter().check(sourced);
    }
    if (refusal == ShredRefusal.NONE) {
      verifier.offer(sourced, source, source, receivedNs);
    } else {
      counters.refuse(refusal);
    }
  }

  private int repair(RepairDesk desk) {
    int work = 0;
    for (RepairedBlock block = desk.nextBlock(); block != null; block = desk.nextBlock()) {
      if (!assembler.hasFinished(block.block())) {
        assembler.reopen(block.block());
        block.shreds().forEach(this::onRepairedShred);
      }
      work++;
    }
    for (byte[] bytes = desk.nextRepaired(); bytes != null; bytes = desk.nextRepaired()) {
      onRepairedShred(bytes);
      if (++work >= REPAIRED_LIMIT) {
        break;
      }
    }
    return work;
  }

  private void onRepairedShred(byte[] bytes) {
    counters.repaired();
    ShredRefusal refusal = repaired.parse(bytes, 0, bytes.length);
    if (refusal == ShredRefusal.NONE) {
      refusal = window.filter().check(repaired);
    }
    if (refusal == ShredRefusal.NONE) {
      verifier.offer(
          repaired, BudgetedVerifier.REPAIR, BudgetedVerifier.REPAIR, clockNs.getAsLong());
    } else {
      counters.refuse(refusal);
    }
  }

  /// Abandons all open slots, notifying the listener.
  void finish() {
    verifier.finish();
    assembler.finish();
  }
}
