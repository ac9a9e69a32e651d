package org.vexor.turbine.tvu;

import java.util.ArrayList;
import java.util.List;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.frame.ByteRing;
import org.vexor.packet.overload.SourceKey;
import org.vexor.solana.crypto.SignatureVerifier;
import org.vexor.turbine.fec.DataShredSink;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.verify.ShredVerifier;

/// Creates and connects the stages of a [TvuReceiver], and opens its ports.
final class Pipeline {

  private final TvuReceiver.Wiring wiring;
  private final SlotWindow window;
  private final IntakeCounters counters;
  private final VerifyStage verification;
  private final List<PacketPort> ports = new ArrayList<>();
  private boolean hasTimestamps;

  Pipeline(
      TvuReceiver.Wiring wiring,
      SlotWindow window,
      IntakeCounters counters,
      VerifyStage verification) {
    this.wiring = wiring;
    this.window = window;
    this.counters = counters;
    this.verification = verification;
  }

  /// Returns a single stage that receives, verifies and assembles.
  List<Stage> shared() {
    ReceiveAgent.Next next =
        (datagram, headers, frames) ->
            verification.onShred(
                headers,
                datagram.segment(),
                datagram.offset(),
                frames,
                SourceKey.of(datagram),
                datagram.receivedNs());
    return List.of(
        new SharedAgent(
            openReceiveAgent(wiring.engine(), wiring.port(), counters, next, StageOutputs.NONE),
            verification));
  }

  /// Returns a receive stage and a stage that verifies and assembles, connected by a queue.
  List<Stage> dedicated() {
    var verify = new VerifyAgent(window, verification, counters);
    return List.of(
        openDistributingAgent(wiring.engine(), wiring.port(), List.of(verify.queue)), verify);
  }

  /// Returns one receive stage per engine, one stage per verifier, and an assembly stage.
  List<Stage> parallel(Parallelism parallelism) {
    var assemble = new AssembleAgent(verification);
    List<VerifyWorker> workers = new ArrayList<>();
    for (SignatureVerifier signatures : parallelism.verifiers()) {
      workers.add(
          new VerifyWorker(
              1 + parallelism.moreEngines().size(),
              new ShredVerifier(wiring.leaders(), signatures),
              window,
              assemble,
              counters.forAnotherThread(),
              wiring.clockNs()));
    }
    List<ShredQueue> queues = workers.stream().map(worker -> worker.queue).toList();
    List<Stage> stages = new ArrayList<>();
    PortOptions options =
        parallelism.moreEngines().isEmpty() ? wiring.port() : wiring.port().withReusePort();
    if (options.reusePort() && !wiring.port().reusePort()) {
      // Test the port without SO_REUSEPORT first, which fails if another node is using it. With
      // SO_REUSEPORT, both nodes would silently share the port.
      wiring.engine().open(wiring.port(), (_, _) -> {}).close();
    }
    stages.add(openDistributingAgent(wiring.engine(), options, queues));
    for (PacketEngine engine : parallelism.moreEngines()) {
      stages.add(
          openDistributingAgent(
              engine, options.withBind(ports.getFirst().localEndpoint()), queues));
    }
    stages.addAll(workers);
    stages.add(assemble);
    return stages;
  }

  /// Creates a receive stage that sends all shreds of an FEC set to the same queue.
  private ReceiveAgent openDistributingAgent(
      PacketEngine engine, PortOptions options, List<ShredQueue> queues) {
    IntakeCounters stageCounters = counters.forAnotherThread();
    ReceiveAgent.Next next =
        (datagram, headers, _) -> {
          long set = headers.slot() + headers.fecSetIndex() / ShredLayout.SET_SHREDS;
          if (!queues.get(Math.floorMod(set, queues.size())).offer(datagram, headers.length())) {
            stageCounters.shed(ShedReason.VERIFY_QUEUE_FULL);
          }
        };
    return openReceiveAgent(
        engine,
        options,
        stageCounters,
        next,
        new StageOutputs(queues.stream().map(queue -> queue.ring).toArray(ByteRing[]::new)));
  }

  private ReceiveAgent openReceiveAgent(
      PacketEngine engine,
      PortOptions options,
      IntakeCounters stageCounters,
      ReceiveAgent.Next next,
      StageOutputs outputs) {
    var agent =
        new ReceiveAgent(
            engine,
            window,
            stageCounters,
            new FloodFilter(wiring.shredVersion(), wiring.clockNs()),
            next,
            outputs);
    PacketPort port = engine.open(options, agent);
    // Another thread may enable the XDP shred filter for all receive queues. Passing -1 leaves the
    // filter off, but makes this port collect the filter's drop counts for its own queues.
    boolean _ = port.requireShreds(-1);
    if (wiring.sources().size() > 0 || !wiring.data().equals(DataShredSink.NONE)) {
      hasTimestamps = port.enableTimestamps();
    }
    ports.add(port);
    counters.include(port.counters());
    return agent;
  }

  boolean hasTimestamps() {
    return hasTimestamps;
  }

  List<PacketPort> ports() {
    return List.copyOf(ports);
  }
}
