package org.vexor.turbine.tvu;

import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.solana.crypto.SignatureVerifier;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockAssembler;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.SlotProgress;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.repair.RepairDesk;
import org.vexor.turbine.shred.SlotLimits;
import org.vexor.turbine.source.ShredSources;
import org.vexor.turbine.source.Standing;
import org.vexor.turbine.verify.ShredVerifier;
import org.vexor.turbine.verify.SlotLeaders;

/// Receives turbine on one port and tells a listener of blocks. Drive it with any runner and idle
/// strategy: as the one agent that it is, or by the agents of its stages ([#stages]) on a thread
/// each.
///
/// It owns its engine and drives all ports that are open on it.
public final class TvuReceiver implements Agent {
  /// Frames that the engine receives into: with those of AF_XDP half of them hold what came and is
  /// not looked at yet, 80 ms of a mainnet burst of 100,000 shreds a second, which is longer than a
  /// pause of the collector.
  private static final int RECEIVE_FRAMES = 16_384;

  private final PacketEngine engine;
  private final PacketPort port;
  private final BlockAssembler assembler;
  private final SlotWindow window;
  private final IntakeCounters counters;
  private final List<Stage> stages;
  private final ShredSources sources;

  /// What a receiver needs of its surroundings.
  ///
  /// @param engine driven and closed by the receiver; for [ThreadingMode#DEDICATED] with the frames
  ///   of [#engineOptions]
  /// @param clockNs monotonic nanoseconds
  /// @param recovered takes every rebuilt shred, on the thread that verifies
  /// @param kept takes every verified shred of an open slot that was neither received nor recovered
  ///   before, on the same thread
  /// @param repair where missing shreds are reported and come back
  /// @param turbine takes every verified shred that did not come by repair, on the same thread. It
  ///   may get duplicates, and may not get a shred that `recovered` already had
  /// @param sources further ways by which shreds come; the receiver's from then on
  public record Wiring(
      PacketEngine engine,
      PortOptions port,
      int shredVersion,
      SlotLeaders leaders,
      SignatureVerifier signatures,
      AssemblerOptions assembler,
      LongSupplier clockNs,
      BlockListener listener,
      ShredSink recovered,
      ShredSink kept,
      Optional<RepairDesk> repair,
      ShredSink turbine,
      ShredSources sources) {
    /// Shreds come by turbine and repair alone.
    public Wiring(
        PacketEngine engine,
        PortOptions port,
        int shredVersion,
        SlotLeaders leaders,
        SignatureVerifier signatures,
        AssemblerOptions assembler,
        LongSupplier clockNs,
        BlockListener listener,
        ShredSink recovered,
        ShredSink kept,
        Optional<RepairDesk> repair,
        ShredSink turbine) {
      this(
          engine,
          port,
          shredVersion,
          leaders,
          signatures,
          assembler,
          clockNs,
          listener,
          recovered,
          kept,
          repair,
          turbine,
          ShredSources.none());
    }

    /// Nobody passes shreds on.
    public Wiring(
        PacketEngine engine,
        PortOptions port,
        int shredVersion,
        SlotLeaders leaders,
        SignatureVerifier signatures,
        AssemblerOptions assembler,
        LongSupplier clockNs,
        BlockListener listener,
        ShredSink recovered,
        ShredSink kept,
        Optional<RepairDesk> repair) {
      this(
          engine,
          port,
          shredVersion,
          leaders,
          signatures,
          assembler,
          clockNs,
          listener,
          recovered,
          kept,
          repair,
          ShredSink.NONE);
    }

    /// Nobody takes what is received, and nothing is repaired.
    public Wiring(
        PacketEngine engine,
        PortOptions port,
        int shredVersion,
        SlotLeaders leaders,
        SignatureVerifier signatures,
        AssemblerOptions assembler,
        LongSupplier clockNs,
        BlockListener listener,
        ShredSink recovered) {
      this(
          engine,
          port,
          shredVersion,
          leaders,
          signatures,
          assembler,
          clockNs,
          listener,
          recovered,
          ShredSink.NONE,
          Optional.empty());
    }
  }

  /// Opens the port; all stages share a thread.
  ///
  /// @throws org.vexor.packet.PortException when the port cannot be bound
  public TvuReceiver(Wiring wiring) {
    this(wiring, ThreadingMode.SHARED);
  }

  /// Opens the port.
  ///
  /// @throws org.vexor.packet.PortException when the port cannot be bound
  public TvuReceiver(Wiring wiring, ThreadingMode threading) {
    this(wiring, threading, Parallelism.NONE);
  }

  /// Opens the port on every engine. The first [#stages] drive the engines, in order.
  ///
  /// @param threading applies when `parallelism` has no verifiers
  /// @throws org.vexor.packet.PortException when the port cannot be bound
  public TvuReceiver(Wiring wiring, ThreadingMode threading, Parallelism parallelism) {
    engine = wiring.engine();
    sources = wiring.sources();
    assembler =
        new BlockAssembler(
            wiring.assembler(), wiring.clockNs(), wiring.listener(), wiring.recovered());
    counters = new IntakeCounters(assembler);
    window = new SlotWindow(wiring.shredVersion(), wiring.clockNs().getAsLong());
    var verifier = new ShredVerifier(wiring.leaders(), wiring.signatures());
    var verification = new VerifyStage(window, verifier, assembler, counters, wiring);
    var pipeline = new Pipeline(wiring, window, counters, verification);
    if (!parallelism.verifiers().isEmpty()) {
      stages = pipeline.parallel(parallelism);
    } else {
      stages = threading == ThreadingMode.SHARED ? pipeline.shared() : pipeline.dedicated();
    }
    port = pipeline.port();
    wiring.repair().ifPresent(desk -> desk.onRepaired(this::wakeup));
  }

  /// Memory of an engine that serves these threads: frames for reception, and for what waits.
  public static EngineOptions engineOptions(ThreadingMode threading) {
    EngineOptions options = EngineOptions.DEFAULT;
    int waiting =
        switch (threading) {
          case SHARED -> 0;
          case DEDICATED -> Pipeline.QUEUE_PLACES;
        };
    return options.withFrames(RECEIVE_FRAMES + waiting, options.sendFrames());
  }

  /// The agents of its stages, in the order in which datagrams pass; the first drives the engine.
  /// Each belongs to one thread, and they are closed in this order, one after another. Who drives
  /// them does not drive the receiver itself.
  public List<Agent> stages() {
    return List.copyOf(stages);
  }

  /// Drives all stages.
  @Override
  public int doWork() {
    int work = 0;
    for (Stage stage : stages) {
      work += stage.doWork();
    }
    return work;
  }

  @Override
  public String roleName() {
    return "tvu";
  }

  /// Gives up every slot in flight, so that the listener hears of each, and closes the engine.
  @Override
  public void onClose() {
    try {
      stages.getFirst().onClose();
    } finally {
      stages.stream().skip(1).forEach(Stage::onClose);
    }
  }

  public PacketPort port() {
    return port;
  }

  public PacketEngine engine() {
    return engine;
  }

  /// Says that a source has brought something, in case the thread that verifies sleeps in the
  /// engine. Any thread.
  public void wakeup() {
    if (stages.size() == 1) {
      engine.wakeup();
    }
  }

  /// How each way by which shreds come does. Any thread.
  public List<Standing> standings() {
    return sources.standings();
  }

  /// Any thread.
  public IntakeCounters counters() {
    return counters;
  }

  /// Refuses slots larger than the cluster allows at its slot time; until then those of the longest
  /// slots pass. Any thread.
  public void slotTime(long slotMs) {
    window.limit(SlotLimits.ofSlotTime(slotMs));
  }

  /// Blocks reported as complete. Any thread.
  public long finishedBlocks() {
    return assembler.finishedBlocks();
  }

  /// The cluster's current slot according to verified shreds, ignoring isolated distant ones;
  /// negative before the first. Thread-safe.
  public long newestSlot() {
    return window.head();
  }

  /// Anchors the slot window to the finalized chain, and directs repair to what that lacks.
  /// Thread-safe.
  public void follow(ChainProgress progress) {
    window.follow(progress);
  }

  /// How far the last slots have come. Any thread.
  public SlotProgress progress() {
    return assembler.progress();
  }

  /// Slots given up. Any thread.
  public long abandonedSlots() {
    return assembler.abandonedSlots();
  }
}
