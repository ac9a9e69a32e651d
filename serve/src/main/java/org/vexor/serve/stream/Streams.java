package org.vexor.serve.stream;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.serve.stream.access.AccessControl;
import org.vexor.serve.stream.geyser.GeyserService;
import org.vexor.serve.stream.grpc.GrpcConfig;
import org.vexor.serve.stream.grpc.GrpcServer;
import org.vexor.serve.stream.grpc.StreamingCalls;
import org.vexor.serve.stream.history.History;
import org.vexor.serve.stream.history.LiveBlocks;
import org.vexor.serve.stream.history.Replays;
import org.vexor.serve.stream.history.StoredBlocks;
import org.vexor.serve.stream.nats.NatsFeed;
import org.vexor.serve.stream.sse.SseServer;
import org.vexor.serve.stream.table.KnownTables;
import org.vexor.serve.stream.table.TableFile;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.block.PohResult;
import org.vexor.turbine.entries.EntryListener;
import org.vexor.turbine.entries.EntryStream;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;

/// The stream thread and the outputs that it feeds. Thread-safe, except where noted.
final class Streams implements ComponentSource, AutoCloseable {
  /// What the outputs use of the node.
  ///
  /// @param tables closed with the streams
  /// @param hasFinality whether the node can verify finality
  /// @param onFailure receives an unexpected exception, after which the outputs cannot be trusted
  record Inputs(
      Optional<StoreContent> ledger,
      Optional<ClusterRpc> rpc,
      KnownTables tables,
      int shredVersion,
      boolean hasFinality,
      Consumer<Throwable> onFailure) {}

  private static final System.Logger LOG = System.getLogger(Streams.class.getName());
  private static final int CLOSE_TIMEOUT_SECONDS = 2;
  private static final Duration RELOAD_PERIOD = Duration.ofSeconds(2);
  private static final Duration SAVE_PERIOD = Duration.ofMinutes(2);
  private static final String SAVE_TABLES = "save the lookup tables";

  /// Connections beyond the subscriber limit, for unary calls and for refusals with a reason.
  private static final int SPARE_CONNECTIONS = 768;

  /// How long the status stays degraded after shreds were dropped.
  private static final int DEGRADED_SECONDS = 60;

  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("vexor-streams", true), NioIoHandler.newFactory());
  private final Housekeeping housekeeping = new Housekeeping();
  private final ShredstreamFeed shredstream = new ShredstreamFeed();
  private final AtomicInteger degradedSeconds = new AtomicInteger();
  private final Inputs inputs;
  private final History history;
  private final Optional<TableFile> tableFile;
  private final AccessControl access;
  private final StreamingCalls calls;
  private final EntryStream entries;
  private Optional<GeyserService> geyser = Optional.empty();
  private Optional<GrpcServer> grpc = Optional.empty();
  private Optional<SseServer> sse = Optional.empty();
  private Optional<NatsFeed> nats = Optional.empty();
  private long seenDrops;

  /// Starts the outputs.
  ///
  /// @throws IOException if a port or a file is unusable; the message names the option
  Streams(StreamConfig config, Inputs inputs) throws IOException {
    this.inputs = inputs;
    history =
        new History(
            new LiveBlocks(),
            inputs.ledger().map(StoredBlocks::new),
            inputs.tables(),
            inputs.hasFinality(),
            task -> submit(task, true));
    tableFile =
        inputs
            .ledger()
            .map(ledger -> new TableFile(ledger.folder(), inputs.shredVersion(), inputs.tables()));
    tableFile.ifPresent(this::restoreTables);
    try {
      access = new AccessControl(config.tokens(), config.limits());
      calls =
          new StreamingCalls(
              this::execute, access, config.grpc().map(GrpcConfig::maxRequestBytes).orElse(0));
      entries = new EntryStream(open(config), this::execute);
    } catch (IOException | RuntimeException e) {
      release();
      throw e;
    }
    housekeeping.every(RELOAD_PERIOD, "reload the tokens", access::reload);
    var _ =
        loop.scheduleWithFixedDelay(
            () -> guarded(this::tick), 0, Replays.TICK_MS, TimeUnit.MILLISECONDS);
    var _ = loop.scheduleWithFixedDelay(() -> guarded(this::everySecond), 1, 1, TimeUnit.SECONDS);
  }

  private void restoreTables(TableFile file) {
    try {
      file.load();
    } catch (IOException e) {
      LOG.log(
          Level.WARNING, "cannot read the saved lookup tables, so they are fetched again: " + e);
    }
    housekeeping.every(SAVE_PERIOD, SAVE_TABLES, file::save);
  }

  /// Returns the listeners, the most latency-sensitive first.
  private EntryListener open(StreamConfig config) throws IOException {
    List<EntryListener> listeners = new ArrayList<>();
    int connections =
        Math.clamp((long) config.limits().subscribers() + SPARE_CONNECTIONS, 0, Integer.MAX_VALUE);
    if (config.grpc().isPresent()) {
      GrpcConfig port = config.grpc().get();
      var service = new GeyserService(history, inputs.rpc(), port.meta());
      var server =
          new GrpcServer(
              port,
              loop,
              access,
              connections,
              List.of(service.bind(calls), shredstream.bind(calls)));
      geyser = Optional.of(service);
      grpc = Optional.of(server);
      housekeeping.every(RELOAD_PERIOD, "reload the certificate", server::reloadCertificate);
      listeners.addAll(List.of(shredstream, service.listener()));
    }
    listeners.add(history.live());
    if (config.sse().isPresent()) {
      sse = Optional.of(new SseServer(config.sse().get(), loop, history, access, connections));
      listeners.add(sse.get().listener());
    }
    if (config.nats().isPresent()) {
      nats = Optional.of(new NatsFeed(config.nats().get(), inputs.ledger(), inputs.onFailure()));
      listeners.add(nats.get().listener());
    }
    listeners.add(inputs.tables());
    return new EntryListeners(List.copyOf(listeners));
  }

  /// Runs a task on the stream thread.
  void execute(Runnable task) {
    submit(task, false);
  }

  private void submit(Runnable task, boolean afterIo) {
    Runnable run = () -> guarded(task);
    try {
      if (afterIo) {
        var _ = loop.schedule(run, 0, TimeUnit.NANOSECONDS);
      } else {
        loop.execute(run);
      }
    } catch (RejectedExecutionException e) {
      if (!loop.isShuttingDown()) {
        throw e;
      }
    }
  }

  /// Netty would log the exception and carry on, with subscribers missing an event.
  private void guarded(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      inputs.onFailure().accept(e);
    }
  }

  private void tick() {
    geyser.ifPresent(GeyserService::tick);
    sse.ifPresent(SseServer::tick);
  }

  private void everySecond() {
    calls.everySecond();
    sse.ifPresent(SseServer::everySecond);
    long drops = entries.dropped();
    degradedSeconds.set(
        drops == seenDrops ? Math.max(0, degradedSeconds.get() - 1) : DEGRADED_SECONDS);
    seenDrops = drops;
  }

  /// Takes verified shreds, on the verifying thread.
  ShredSink sink() {
    return entries;
  }

  /// Takes the outcome of their blocks, on the same thread.
  BlockListener blocks() {
    return new BlockListener() {
      @Override
      public void finished(BlockSummary block) {
        if (block.content().poh() == PohResult.INVALID || !block.chained()) {
          history.live().invalid(block.slot());
        }
        entries.finished(block);
      }

      @Override
      public void abandoned(BlockSummary partial, AbandonReason reason) {
        entries.abandoned(partial, reason);
      }

      @Override
      public void replaced(BlockRef by) {
        entries.replaced(by);
      }
    };
  }

  /// Reports the next entry of the finalized chain.
  void finalized(ChainEntry entry) {
    entries.follow(entry);
  }

  /// Whether the stream thread is falling behind.
  boolean isCongested() {
    return entries.isCongested();
  }

  /// Sets the status of the gRPC health service.
  void setReady(boolean isReady) {
    grpc.ifPresent(server -> server.setReady(isReady));
  }

  Optional<InetSocketAddress> grpcAddress() {
    return grpc.map(GrpcServer::address);
  }

  Optional<InetSocketAddress> sseAddress() {
    return sse.map(SseServer::address);
  }

  @Override
  public List<ComponentStatus> status() {
    int subscribers =
        shredstream.subscribers()
            + geyser.map(GeyserService::subscribers).orElse(0)
            + sse.map(SseServer::subscribers).orElse(0);
    Map<String, Number> figures = new LinkedHashMap<>();
    figures.put("subscribers", subscribers);
    figures.put("dropped", entries.dropped());
    figures.put("slow_disconnects", calls.slowCalls() + sse.map(SseServer::slowReaders).orElse(0L));
    figures.put(
        "refused_connections",
        grpc.map(GrpcServer::refusedConnections).orElse(0L)
            + sse.map(SseServer::refusedConnections).orElse(0L));
    figures.put("ledger_reads", history.stored().map(StoredBlocks::reads).orElse(0L));
    access.report(figures);
    geyser.ifPresent(service -> service.report(figures));
    boolean isDropping = degradedSeconds.get() > 0;
    String problem =
        isDropping ? "the stream thread cannot keep up" : housekeeping.failure().orElse("");
    String action =
        isDropping
            ? "lower --stream-max-subscribers or give the node more CPU"
            : "fix the file; the node retries";
    List<ComponentStatus> rows = new ArrayList<>();
    rows.add(
        new ComponentStatus(
            "streams",
            problem.isEmpty() ? ComponentStatus.State.READY : ComponentStatus.State.DEGRADED,
            problem,
            "%d subscribers, %,d shreds dropped".formatted(subscribers, entries.dropped()),
            problem.isEmpty() ? "" : action,
            figures));
    nats.ifPresent(feed -> rows.addAll(feed.status()));
    rows.addAll(inputs.tables().status());
    return rows;
  }

  /// Ends all calls. The producers of shreds and blocks must have stopped.
  @Override
  public void close() {
    boolean _ =
        loop.submit(
                () -> {
                  entries.close();
                  calls.shutdown();
                })
            .awaitUninterruptibly(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    tableFile.ifPresent(file -> housekeeping.once(SAVE_TABLES, file::save));
    release();
  }

  private void release() {
    grpc.ifPresent(GrpcServer::close);
    boolean _ =
        loop.shutdownGracefully(0, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .awaitUninterruptibly(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    history.stored().ifPresent(StoredBlocks::close);
    nats.ifPresent(NatsFeed::close);
    inputs.tables().close();
    housekeeping.close();
  }
}
