package org.vexor.serve.stream;

import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.vexor.base.Metrics;
import org.vexor.gossip.node.KnownContact;
import org.vexor.runtime.Subscriptions;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Row;
import org.vexor.runtime.table.LookupTableResolver;
import org.vexor.serve.http.Refusals;
import org.vexor.serve.stream.access.AccessControl;
import org.vexor.serve.stream.geyser.FinalitySource;
import org.vexor.serve.stream.geyser.GeyserService;
import org.vexor.serve.stream.grpc.DeliveryDelays;
import org.vexor.serve.stream.grpc.GrpcConfig;
import org.vexor.serve.stream.grpc.StreamingCalls;
import org.vexor.serve.stream.history.EventHistory;
import org.vexor.serve.stream.history.GapLog;
import org.vexor.serve.stream.history.StoredBlocks;
import org.vexor.serve.stream.nats.Broker;
import org.vexor.serve.stream.nats.NatsFeed;
import org.vexor.serve.stream.sse.SseFeed;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.entries.EntryStream;
import org.vexor.turbine.entries.StreamLock;
import org.vexor.turbine.fec.DataShredSink;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;

/// Connects a node's verified shreds to its stream outputs: gRPC, server-sent events and NATS. It
/// opens no socket and runs on the executors that it is given, so it also works in a simulation.
/// Thread-safe, except where noted.
final class Outputs implements ComponentSource {
  /// The parts of the node that the outputs read from.
  ///
  /// @param clusterSlot supplies an estimate of the cluster's current slot, which does not jump to
  ///   the slot of a block that was sent far too early; called only after the first shred has
  ///   arrived
  /// @param contacts supplies the gossip table; empty if the node does not join gossip
  record Inputs(
      Optional<StoreContent> ledger,
      Predicate<List<byte[]>> isStoredBlockAuthentic,
      Optional<ClusterRpc> rpc,
      LookupTableResolver tables,
      FinalitySource finality,
      LongSupplier clusterSlot,
      Optional<Supplier<List<KnownContact>>> contacts) {}

  /// The executors on which the outputs run.
  ///
  /// @param stream the stream thread, which runs tasks in order
  /// @param lock held for each task of the stream thread
  /// @param paced the stream thread, for work that must leave most of the CPU time to live events;
  ///   called only on that thread
  /// @param sse the event loop of the server-sent events port
  /// @param replay reads the ledger for subscribers that replay past blocks or have fallen behind
  /// @param refill reads the ledger's indexes, and blocks of which the live stream has dropped
  ///   shreds
  record Threads(
      Executor stream,
      StreamLock lock,
      Executor paced,
      Executor sse,
      Executor replay,
      Executor refill) {}

  /// How long the status stays degraded after shreds were dropped.
  private static final int DEGRADED_SECONDS = 60;

  final AccessControl access;
  final Optional<SseFeed> sse;
  final Optional<NatsFeed> nats;

  /// The gRPC services; empty without a gRPC port.
  final List<ServerServiceDefinition> services;

  private final EventHistory history;
  private final StreamingCalls streamingCalls;
  private final Optional<ShredstreamOutput> shredstream;
  private final Optional<GeyserService> geyser;
  private final EntryStream entryStream;
  private final AtomicInteger degradedSecondsLeft = new AtomicInteger();
  private long lastDropCount;

  /// Creates the outputs that `config` enables.
  ///
  /// @param broker the NATS connection; present if `config` enables NATS
  /// @throws IOException if the token file is invalid or the ledger is unreadable
  Outputs(StreamConfig config, Inputs inputs, Threads threads, Optional<Broker> broker)
      throws IOException {
    access = new AccessControl(config.tokens(), config.limits());
    Optional<StoredBlocks> stored =
        inputs.ledger().isEmpty()
            ? Optional.empty()
            : Optional.of(
                new StoredBlocks(
                    inputs.ledger().get(),
                    inputs.isStoredBlockAuthentic(),
                    config.buffers().blockBytes(),
                    threads.stream(),
                    threads.replay(),
                    threads.refill()));
    history =
        new EventHistory(
            stored,
            inputs.tables(),
            inputs.clusterSlot(),
            inputs.finality()::canVerify,
            config.buffers().logBytes(),
            threads.stream(),
            threads.lock(),
            threads.paced());
    streamingCalls =
        new StreamingCalls(
            threads.stream(),
            access,
            config.grpc().map(GrpcConfig::maxRequestBytes).orElse(0),
            config.buffers().callBytes(),
            config.buffers().totalBytes(),
            stored.isPresent() ? stored.get()::usedBytes : () -> 0,
            history::newestSlot,
            threads.lock()::isLendable);
    // Outputs receive each event in the order of their creation, so the most latency-sensitive one
    // is created first.
    shredstream =
        config.grpc().map(grpc -> new ShredstreamOutput(history, grpc.entriesIgnoreGaps()));
    geyser =
        config
            .grpc()
            .map(
                grpcConfig ->
                    new GeyserService(
                        history,
                        inputs.finality(),
                        inputs.rpc(),
                        inputs.ledger().map(StoreContent::finality),
                        inputs.contacts(),
                        threads.refill(),
                        grpcConfig));
    sse = config.sse().map(_ -> new SseFeed(history, access, threads.stream(), threads.sse()));
    nats =
        config
            .nats()
            .map(
                natsConfig ->
                    new NatsFeed(natsConfig, broker.orElseThrow(), history, threads.stream()));
    services =
        Stream.concat(
                geyser.map(service -> service.bind(streamingCalls)).stream(),
                shredstream.map(service -> service.bind(streamingCalls)).stream())
            .toList();
    entryStream =
        new EntryStream(
            history.live(), threads.stream(), threads.lock(), stored.map(blocks -> blocks));
    geyser.ifPresent(service -> wakeOnTables(service, inputs.tables(), threads));
  }

  /// The task is paced, because it reads every transaction that waits for a table.
  private static void wakeOnTables(
      GeyserService service, LookupTableResolver tables, Threads threads) {
    var isScheduled = new AtomicBoolean();
    Runnable retry =
        () -> {
          isScheduled.set(false);
          service.onTablesFetched();
        };
    tables.onResponse(
        () -> {
          if (isScheduled.compareAndSet(false, true)) {
            threads.stream().execute(() -> threads.paced().execute(retry));
          }
        });
  }

  /// The sink for verified shreds, called on the verifying thread.
  DataShredSink sink() {
    return entryStream;
  }

  /// The listener for finished, abandoned and replaced blocks, called on the verifying thread.
  BlockListener blocks() {
    return entryStream;
  }

  /// Passes the next entry of the finalized chain (a block or a gap) to the outputs.
  void finalized(ChainEntry entry) {
    entryStream.follow(entry);
  }

  /// The gaps that arose in streaming.
  GapLog.Snapshot gaps() {
    return history.gaps().snapshot();
  }

  DeliveryDelays delays() {
    return streamingCalls.delays();
  }

  /// Whether the stream thread is falling behind.
  boolean isCongested() {
    return entryStream.isCongested();
  }

  /// Subscribes the outputs to a node's shreds, blocks and finalized chain.
  void subscribe(Subscriptions node) {
    node.entries(entryStream);
    if (history.stored().isEmpty()) {
      // Apply backpressure to the node only without a ledger. With a ledger, dropped shreds are
      // read back from it, whereas backpressure would pause repair, which could time out and cause
      // a gap.
      node.backPressure(this::isCongested);
    }
  }

  /// Advances the outputs' timeouts and retries. Call it every `EventDispatcher.TICK_MS`
  /// milliseconds on the stream thread.
  void tick() {
    geyser.ifPresent(GeyserService::tick);
    nats.ifPresent(NatsFeed::tick);
    history.tick();
  }

  /// Sends pings, ends stalled calls and updates the status. Call it once a second on the stream
  /// thread.
  void everySecond() {
    streamingCalls.everySecond();
    history.tables().sampleHealth();
    sse.ifPresent(SseFeed::updateMetrics);
    long dropCount = entryStream.dropped();
    degradedSecondsLeft.set(
        dropCount == lastDropCount ? Math.max(0, degradedSecondsLeft.get() - 1) : DEGRADED_SECONDS);
    lastDropCount = dropCount;
  }

  /// The status of each output component. The overall status, named `streams`, comes first.
  @Override
  public List<ComponentStatus> status() {
    return status(List.of(), Optional.empty());
  }

  /// The status of each output component, including the state of the ports and files.
  ///
  /// @param refusals the connections that each port refused or closed
  /// @param fileFailure the error of a periodic file task, if any
  List<ComponentStatus> status(List<Refusals> refusals, Optional<String> fileFailure) {
    int subscribers = subscriberCount();
    var metrics = new Metrics();
    access.report(metrics, subscribers);
    metrics.counter("dropped", "Shreds dropped at a full queue", entryStream.dropped());
    metrics.counter(
        "evictions",
        "Evictions of incomplete entry batches at the memory limit",
        entryStream.evictions());
    metrics.counter("gaps", "Gaps in the streamed chain", history.gaps().count());
    metrics.counter(
        "unknown_formats",
        "Blocks and block markers of an unknown format",
        history.live().unknownFormats());
    long evicted =
        refusals.stream().mapToLong(port -> port.count(Refusals.Limit.IDLE_CONNECTIONS)).sum();
    long refused = refusals.stream().mapToLong(Refusals::countExceptEvictions).sum();
    metrics.counter("evicted_connections", "Idle connections closed at the limit", evicted);
    metrics.counter("refused_connections", "Connections refused at the limit", refused);
    metrics.counter(
        "ledger_reads",
        "Blocks read from the ledger",
        history.stored().map(StoredBlocks::reads).orElse(0L));
    streamingCalls.report(metrics);
    Optional<DeliveryDelays.Recent> delay = delays().recent();
    delay.ifPresent(
        recent -> {
          metrics.gauge(
              "delay_p50_us",
              "Median delay from a shred to its gRPC write, in the last minute",
              recent.p50Us());
          metrics.gauge("delay_p99_us", "99th percentile of that delay", recent.p99Us());
        });
    geyser.ifPresent(service -> service.report(metrics));
    Optional<Problem> problem =
        problem()
            .or(access::problem)
            .or(() -> refusals.stream().flatMap(port -> port.problem().stream()).findFirst())
            .or(
                () ->
                    fileFailure.map(
                        reason -> new Problem(reason, "fix the file; the node retries")));
    List<ComponentStatus> statuses = new ArrayList<>();
    statuses.add(
        Row.named("streams")
            .measured(
                "%d subscribers, lag %d slots, %,d shreds dropped, %,d gaps%s"
                    .formatted(
                        subscribers,
                        access.maxLagSlots(),
                        entryStream.dropped(),
                        history.gaps().count(),
                        delay
                            .map(
                                recent ->
                                    ", delay p50 %,d us, p99 %,d us"
                                        .formatted(recent.p50Us(), recent.p99Us()))
                            .orElse("")),
                metrics)
            .problem(problem)
            .build());
    statuses.addAll(access.status());
    nats.ifPresent(feed -> statuses.addAll(feed.status()));
    statuses.addAll(history.tables().status());
    return statuses;
  }

  /// Why the node's blocks do not reach the outputs; empty if they do.
  Optional<Problem> streamingProblem() {
    return history.problem();
  }

  /// Why Yellowstone's account filters are stalled; empty if they are not.
  Optional<Problem> tableProblem() {
    return geyser.flatMap(_ -> history.tables().problem());
  }

  /// Why an output does not work; empty if all do.
  Optional<Problem> readinessProblem() {
    return streamingProblem().or(this::tableProblem).or(() -> nats.flatMap(NatsFeed::problem));
  }

  private Optional<Problem> problem() {
    String overloadAdvice = "lower --stream-max-subscribers or give the node more CPU";
    return history
        .gaps()
        .recent()
        .map(
            gap ->
                new Problem(
                    gap.describe(),
                    switch (gap.reason()) {
                      case UNREADABLE -> "upgrade Vexor if other slots follow";
                      case NOT_STORED -> "check the ledger row and --ledger-size";
                      case UNAVAILABLE, BACKFILL_LIMIT, REPAIR_DISABLED ->
                          "fetch those blocks from an RPC node if you need them";
                      default -> "use --ledger, " + overloadAdvice;
                    }))
        .or(
            () ->
                Optional.of(new Problem("the stream thread cannot keep up", overloadAdvice))
                    .filter(_ -> degradedSecondsLeft.get() > 0));
  }

  /// Delivers the entries that have already arrived, and ends all gRPC calls. Call it on the stream
  /// thread.
  void shutdown() {
    entryStream.close();
    streamingCalls.shutdown();
    streamingCalls.close();
  }

  int subscriberCount() {
    return shredstream.map(ShredstreamOutput::subscriberCount).orElse(0)
        + geyser.map(GeyserService::subscriberCount).orElse(0)
        + sse.map(SseFeed::subscriberCount).orElse(0);
  }
}
