package org.vexor.runtime;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.agrona.concurrent.Agent;
import org.vexor.base.CpuLimits;
import org.vexor.base.MemoryBudget;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.DropReason;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.health.CpuShortage;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.health.QueueDelay;
import org.vexor.runtime.status.BackendRows;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.FormatMonitor;
import org.vexor.runtime.status.TvuRow;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.runtime.tvu.IdleMode;
import org.vexor.runtime.tvu.TvuMonitor;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.SignatureVerifier;
import org.vexor.tpu.leader.SlotClock;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.DecodeQueue;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.repair.RepairQueues;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.source.ShredSources;
import org.vexor.turbine.tvu.IntakeCounters;
import org.vexor.turbine.tvu.Parallelism;
import org.vexor.turbine.tvu.ShedReason;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.turbine.verify.SlotLeaders;

/// Receives and verifies shreds, and assembles blocks.
final class TvuService extends ReportingService implements JobService {
  /// So that timers run without traffic.
  private static final long MAX_QUEUE_WAIT_NS = 20_000_000;

  /// Far less than the work in a congested queue.
  private static final long BACK_PRESSURE_PAUSE_NS = 200_000;

  private static final SignatureVerifier ACCEPT_ALL = (_, _, _, _, _, _, _) -> true;

  /// Where the verifying thread passes shreds.
  ///
  /// @param verified every new shred, received or recovered, including private ones
  /// @param turbine the shreds to retransmit: those from turbine, and those recovered
  /// @param forward every shred that is not private
  record Sinks(ShredSink verified, ShredSink turbine, ShredSink forward) {}

  private final TvuReceiver receiver;
  private final TvuMonitor monitor;
  private final QueueDelay queueDelay;

  /// Opens the TVU port.
  ///
  /// @param finality receives the outcome of every slot, after the node's subscribers
  /// @param senders some of them may run on the first receive thread
  TvuService(
      NodeContext node,
      Sinks sinks,
      BlockListener finality,
      Optional<RepairQueues> repair,
      ShredSenders senders)
      throws ConfigException {
    List<PacketEngine> engines = engines(node);
    var formats =
        new FormatMonitor(
            () -> receiver().counters().refused(ShredRefusal.UNKNOWN_VARIANT), node.log());
    receiver = open(node, engines, sinks, formats, finality, repair);
    queueDelay =
        new QueueDelay(
            node.environment()::nanoTime,
            receiver::newestSlot,
            () -> receiver.engine().counters().received(),
            () -> nominalSlotNs(node));
    addWorkers(node, engines, senders);
    node.advertise(SocketKey.TVU, receiver.port()::localEndpoint);
    monitor =
        new TvuMonitor(
            receiver,
            node.environment()::nanoTime,
            node.log().named("tvu"),
            report ->
                node.subscriptions()
                    .dispatch(node.config.listeners, listener -> listener.backend(report)),
            problem -> node.health().isConsequence(TvuRow.NAME, problem));
    node.supervisor().everySecond(formats::tick);
    rows.add(formats);
    addRows(node);
  }

  TvuReceiver receiver() {
    return receiver;
  }

  TvuMonitor watch() {
    return monitor;
  }

  private void addWorkers(NodeContext node, List<PacketEngine> engines, ShredSenders senders) {
    List<Agent> stages = receiver.stages();

    // Stages are added in reverse, so that they stop in pipeline order.
    for (int i = stages.size() - 1; i >= 0; i--) {
      IntConsumer idle = idleStrategy(i, node.config.idle, engines);
      Runnable wakeup = i < engines.size() ? engines.get(i)::wakeup : () -> {};
      Agent watched = queueDelay.watch(stages.get(i));
      Agent stage = i == 0 ? senders.host(watched, node.environment()::nanoTime) : watched;
      node.supervisor().add(new Worker(stage, idle, wakeup, Worker.Policy.CRITICAL));
    }
  }

  private IntConsumer idleStrategy(int stage, IdleMode mode, List<PacketEngine> engines) {
    if (mode != IdleMode.SLEEP) {
      return mode.forQueue()::idle;
    }
    IntConsumer awaitInput =
        receiver
            .input(stage)
            .<IntConsumer>map(
                queue ->
                    work -> {
                      if (work == 0) {
                        queue.await(MAX_QUEUE_WAIT_NS);
                      }
                    })
            .orElseGet(() -> mode.forEngine(engines.get(stage))::idle);
    return work -> {
      if (work == 0 && receiver.isBackPressured(stage)) {
        LockSupport.parkNanos(BACK_PRESSURE_PAUSE_NS);
      } else {
        awaitInput.accept(work);
      }
    };
  }

  private void addRows(NodeContext node) {
    var row =
        new TvuRow(
            receiver, monitor::status, monitor.receiveHealth()::diagnosis, monitor::recentDrops);
    monitor.logStartup();
    if (node.leaders().isEmpty()) {
      node.log()
          .named("tvu")
          .warn(
              "leader signatures are NOT checked: set --leader, --leader-schedule or --rpc"
                  + " to verify them");
    }
    IntakeCounters counters = receiver.counters();
    LongSupplier queueDrops = () -> counters.shedCount(ShedReason.VERIFY_QUEUE_FULL);
    var cpu =
        new CpuShortage(
            queueDelay::delayNs,
            () -> queueDrops.getAsLong() + bufferDrops(),
            () -> CpuLimits.read(Path.of("/")));
    monitor.receiveHealth().includeQueues(queueDelay::arrivingSlot, cpu::problem);
    node.supervisor().everySecond(queueDelay::tick);
    node.supervisor().everySecond(cpu::tick);
    node.supervisor().everySecond(monitor::tick);
    rows.add(new BackendRows(monitor::status));
    var overload = new RecentDrops(queueDrops, () -> counters.datagrams() - queueDrops.getAsLong());
    node.supervisor().everySecond(overload::sample);
    var repairShare = RepairShare.of(counters);
    node.supervisor().everySecond(repairShare::sample);
    rows.add(
        () ->
            row.row()
                .problem("; ", overload.problem(CpuShortage.ADD_CPU))
                .problem("; ", repairShare.problem())
                .toList());
    node.epochs()
        .ifPresent(
            epochs ->
                monitor
                    .receiveHealth()
                    .compareWith(() -> epochs.latestPoll().slot(), epochs::observation));
  }

  private long bufferDrops() {
    var counters = receiver.engine().counters();
    return counters.dropped(DropReason.RECEIVE_BUFFER_FULL)
        + counters.dropped(DropReason.RECEIVE_NO_FRAME);
  }

  private static long nominalSlotNs(NodeContext node) {
    OptionalLong slotMs =
        node.epochs()
            .map(epochs -> epochs.clusterParameters().slotMs())
            .orElse(OptionalLong.empty());
    return slotMs.isPresent()
        ? TimeUnit.MILLISECONDS.toNanos(slotMs.getAsLong())
        : SlotClock.DEFAULT_SLOT_NS;
  }

  private static List<PacketEngine> engines(NodeContext node) throws ConfigException {
    Selection selection =
        node.config.tvu.withEngine(TvuReceiver.engineOptions(node.config.threading));
    int wanted = node.config.tvuThreads.receive();
    List<PacketEngine> engines =
        wanted > 1 && node.environment().isDirect("tvu")
            ? PacketEngines.openGroup(selection, wanted)
            : List.of(node.environment().tvuEngine(selection));
    if (engines.size() < wanted) {
      node.log()
          .named("tvu")
          .warn(
              "--receive-threads %d: using %d, one for each available receive queue"
                  .formatted(wanted, engines.size()));
    }
    return engines;
  }

  private TvuReceiver open(
      NodeContext node,
      List<PacketEngine> engines,
      Sinks sinks,
      BlockListener formats,
      BlockListener finality,
      Optional<RepairQueues> repair) {
    NodeConfig config = node.config;
    Subscriptions outputs = node.subscriptions();
    var checks =
        new BlockChecks(
            config.digests,
            config.checkPoh ? Long.MAX_VALUE : 0,
            Optional.empty(),
            outputs.visitor,
            config.checkTransactions
                ? Optional.of(node.environment().verifier())
                : Optional.empty());
    BlockListener blocks = outputs.blockListener(checks, formats, finality);
    if (blocks instanceof DecodeQueue queue) {
      node.supervisor().add(decoder(queue));
    }
    var sources = new ShredSources(outputs.sources, sinks.forward(), sinks.turbine());
    int workers = Math.max(config.tvuThreads.verify(), engines.size() > 1 ? 1 : 0);
    var parallelism =
        new Parallelism(
            engines.subList(1, engines.size()),
            Stream.generate(
                    () -> node.leaders().isPresent() ? node.environment().verifier() : ACCEPT_ALL)
                .limit(workers)
                .toList());
    try {
      var opened =
          new TvuReceiver(
              new TvuReceiver.Wiring(
                  PacketEngines.groupView(engines),
                  PortOptions.bind(node.bindAddress())
                      .withSenders(config.tvuSenders)
                      .withReceiveBufferBytes(receiveBufferBytes(engines.getFirst())),
                  node.shredVersion(),
                  node.leaders().orElse(SlotLeaders.always(Pubkey.ZERO)),
                  node.leaders().isPresent() ? node.environment().verifier() : ACCEPT_ALL,
                  AssemblerOptions.live(checks),
                  node.environment()::nanoTime,
                  blocks,
                  sinks.verified().and(sources.recoveredShredSink()),
                  sinks.verified(),
                  repair,
                  sinks.turbine(),
                  sources,
                  outputs.dataShreds),
              config.threading,
              parallelism);
      if (node.leaders().isPresent()) {
        opened.ports().forEach(PacketPort::skipChecksums); // the leader signs a shred's content
      }
      return opened;
    } catch (PortException e) {
      engines.forEach(PacketEngine::close);
      throw e;
    }
  }

  /// With AF_XDP the socket takes the overflow of a ring, and drivers then spend a page on each
  /// packet.
  private static int receiveBufferBytes(PacketEngine engine) {
    boolean hasMemory =
        MemoryBudget.HEAP_BYTES >= MemoryBudget.usableBytes(MemoryBudget.FULL_HEAP_MIB);
    return hasMemory && engine.report().device().isPresent()
        ? 2 * PortOptions.SHRED_RECEIVE_BUFFER_BYTES
        : PortOptions.SHRED_RECEIVE_BUFFER_BYTES;
  }

  private Worker decoder(DecodeQueue queue) {
    Agent agent =
        Worker.agent(
            "tvu-decode",
            () -> {
              int work = queue.doWork();
              if (work > 0) {
                receiver.wakeup();
              }
              return work;
            });
    return Worker.parking(agent, () -> queue.await(Worker.MAX_IDLE_NS))
        .with(Worker.Policy.CRITICAL);
  }

  @Override
  public Optional<Problem> problem() {
    return monitor.receiveHealth().problem();
  }
}
