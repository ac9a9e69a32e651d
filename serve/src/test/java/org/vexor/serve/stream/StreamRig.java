package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.vexor.base.MemoryBudget;
import org.vexor.gossip.node.KnownContact;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SlotStatus;
import org.vexor.proto.SubscribeDeshredRequest;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterBlocksMeta;
import org.vexor.proto.SubscribeRequestFilterDeshredTransactions;
import org.vexor.proto.SubscribeRequestFilterSlots;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.proto.SubscribeUpdateDeshred;
import org.vexor.runtime.ledger.Ledger;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.table.LookupTableResolver;
import org.vexor.serve.stream.access.StreamLimits;
import org.vexor.serve.stream.geyser.FinalitySource;
import org.vexor.serve.stream.grpc.GrpcClient;
import org.vexor.serve.stream.grpc.GrpcConfig;
import org.vexor.serve.stream.nats.NatsConfig;
import org.vexor.serve.stream.sse.SseConfig;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.testkit.Await;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockAssembler;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.fec.ShredFate;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.store.ChainEntry;

/// A test fixture with running [Streams], a ledger, a block assembler that feeds both, and gRPC and
/// HTTP clients.
public final class StreamRig implements AutoCloseable {
  static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  final Ledger ledger;
  private final RunningLedger runningLedger;
  final Streams streams;
  final BlockAssembler assembler;
  final GrpcClient client;

  /// If present, the reason why the simulated node has no validator set and so cannot verify
  /// finality.
  volatile Optional<String> finalityFailure = Optional.empty();

  /// The estimate of the cluster's current slot, which caps the newest slot that the streams
  /// report.
  volatile long clusterSlot = Long.MAX_VALUE;

  /// The simulated node's gossip table.
  volatile List<KnownContact> contacts = List.of();

  /// Whether [#receive] continues while the stream thread is behind, so that shreds are dropped.
  boolean ignoresCongestion;

  private final ShredSink sink;
  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  /// The client side of a gRPC call: the updates that have arrived, and the status with which it
  /// ends.
  record Call<R>(BlockingQueue<R> updates, CompletableFuture<Status> finalStatus) {
    /// Takes the updates up to and including the first that matches `isLast`.
    List<R> until(Predicate<R> isLast) throws InterruptedException {
      List<R> received = new ArrayList<>();
      do {
        R next = updates.poll(1, TimeUnit.MINUTES);
        assertNotNull(
            next,
            () ->
                "no update within a minute; call status (OK if still open): "
                    + finalStatus.getNow(Status.OK));
        received.add(next);
      } while (!isLast.test(received.getLast()));
      return received;
    }

    void assertEnds(Status.Code code, String expectedDescriptionPart) throws Exception {
      Status status = finalStatus.get(1, TimeUnit.MINUTES);
      assertEquals(code, status.getCode(), status.toString());
      assertTrue(
          String.valueOf(status.getDescription()).contains(expectedDescriptionPart),
          status.toString());
    }
  }

  StreamRig(Path directory) throws IOException {
    this(
        directory,
        grpcConfig(ANY_PORT),
        Optional.empty(),
        TestResolvers.offline(),
        Optional.empty());
  }

  StreamRig(
      Path directory,
      GrpcConfig grpc,
      Optional<Path> tokens,
      LookupTableResolver tables,
      Optional<ClusterRpc> rpc)
      throws IOException {
    this(
        directory,
        config(grpc, tokens, Optional.empty(), StreamBuffers.DEFAULT.logBytes()),
        true,
        tables,
        rpc);
  }

  StreamRig(Path directory, StreamConfig config, boolean usesLedger) throws IOException {
    this(directory, config, usesLedger, TestResolvers.offline(), Optional.empty());
  }

  static StreamConfig config(
      GrpcConfig grpc, Optional<Path> tokens, Optional<NatsConfig> nats, long logBytes) {
    return new StreamConfig(
        Optional.of(grpc),
        Optional.of(new SseConfig(ANY_PORT, List.of("https://app.example"))),
        nats,
        tokens,
        StreamLimits.DEFAULT,
        0,
        StreamBuffers.DEFAULT.withLogBytes(logBytes));
  }

  private StreamRig(
      Path directory,
      StreamConfig config,
      boolean usesLedger,
      LookupTableResolver tables,
      Optional<ClusterRpc> rpc)
      throws IOException {
    runningLedger = new RunningLedger(directory);
    ledger = runningLedger.ledger;
    streams =
        new Streams(
            config,
            new Outputs.Inputs(
                Optional.of(ledger.content()).filter(_ -> usesLedger),
                _ -> true,
                rpc,
                tables,
                new FinalitySource(true, _ -> finalityFailure),
                () -> clusterSlot,
                Optional.of(() -> contacts)),
            TestBlock.SHRED_VERSION,
            failures::add);
    sink = ledger.sink();
    assembler =
        new BlockAssembler(
            AssemblerOptions.live(BlockChecks.NONE),
            () -> 0,
            streams.outputs.blocks(),
            sink,
            streams.outputs.sink());
    client = new GrpcClient(streams.grpcAddress().orElseThrow());
  }

  InetSocketAddress address() {
    return (InetSocketAddress) streams.grpcAddress().orElseThrow();
  }

  /// Feeds shreds to the block assembler, the streams and the ledger, as if they had arrived from
  /// the network.
  void receive(List<byte[]> shreds) {
    var view = new ShredView();
    var hasher = new MerkleHasher();
    byte[] merkleRoot = new byte[32];
    for (byte[] shred : shreds) {
      await(() -> (ignoresCongestion || !streams.outputs.isCongested()) && !ledger.isCongested());
      view.parse(shred, 0, shred.length);
      hasher.root(view, merkleRoot, 0);
      if (assembler.offer(view, merkleRoot, 0) == ShredFate.KEPT) {
        sink.accept(shred, 0, view.length());
      }
      streams.outputs.sink().flush();
      streams.outputs.sink().idle();
    }
  }

  /// Appends an entry to the finalized chain of the ledger and of the streams.
  void finalized(ChainEntry entry) {
    ledger.finalized(entry);
    streams.outputs.finalized(entry);
  }

  /// Feeds in a block's shreds, and then finalizes the block.
  void receiveAndFinalize(TestBlock block) {
    receive(block.shreds());
    finalized(block.chainEntry());
  }

  /// A request for all transactions, slot statuses and block metas.
  static SubscribeRequest.Builder all() {
    return SubscribeRequest.newBuilder()
        .putTransactions("t", SubscribeRequestFilterTransactions.getDefaultInstance())
        .putSlots("s", SubscribeRequestFilterSlots.getDefaultInstance())
        .putBlocksMeta("b", SubscribeRequestFilterBlocksMeta.getDefaultInstance());
  }

  Call<SubscribeUpdate> subscribe(SubscribeRequest.Builder request) {
    return call(client, GeyserGrpc.getSubscribeMethod(), request.build());
  }

  /// Starts a `SubscribeDeshred` call for all transactions, parent updates and slot statuses.
  Call<SubscribeUpdateDeshred> deshred() {
    return call(
        client,
        GeyserGrpc.getSubscribeDeshredMethod(),
        SubscribeDeshredRequest.newBuilder()
            .putDeshredTransactions(
                "t",
                SubscribeRequestFilterDeshredTransactions.newBuilder()
                    .setIncludeUpdateParent(true)
                    .build())
            .putSlots("s", SubscribeRequestFilterSlots.getDefaultInstance())
            .build());
  }

  /// Starts a call, and waits until it is subscribed, has received an update, or has ended.
  <Q, R> Call<R> call(GrpcClient grpcClient, MethodDescriptor<Q, R> method, Q request) {
    long subscribersBefore = metric("subscribers");
    BlockingQueue<R> updates = new LinkedBlockingQueue<>();
    var finalStatus = grpcClient.subscribe(method, request, updates::add);
    await(
        () ->
            metric("subscribers") > subscribersBefore
                || !updates.isEmpty()
                || finalStatus.isDone());
    return new Call<>(updates, finalStatus);
  }

  /// Requests the server-sent events, and returns the response with a stream of its lines.
  ///
  /// @param query the query string including its `?`, or an empty string
  /// @param headers alternating header names and values
  HttpResponse<Stream<String>> events(String query, String... headers) throws Exception {
    var request =
        HttpRequest.newBuilder(
            URI.create(
                "http://127.0.0.1:"
                    + streams.sseAddress().orElseThrow().getPort()
                    + "/entries"
                    + query));
    return http.send(
        (headers.length == 0 ? request : request.headers(headers)).build(),
        HttpResponse.BodyHandlers.ofLines());
  }

  long metric(String name) {
    return metric("streams", name);
  }

  /// Returns a metric of a component, or -1 if the component has no such metric.
  long metric(String component, String name) {
    return componentStatus(component).metrics().getOrDefault(name, -1).longValue();
  }

  ComponentStatus componentStatus(String component) {
    return streams.status().stream()
        .filter(componentStatus -> componentStatus.component().equals(component))
        .findFirst()
        .orElseThrow();
  }

  /// Returns a predicate that matches the update with this slot and status.
  static Predicate<SubscribeUpdate> status(long slot, SlotStatus status) {
    return update ->
        update.hasSlot()
            && update.getSlot().getSlot() == slot
            && update.getSlot().getStatus() == status;
  }

  /// Summarizes updates as text: `SLOT/INDEX` for a transaction, `F` and the slot for a finalized
  /// slot, and `D` and the slot for a dead slot.
  static String trace(Collection<SubscribeUpdate> updates) {
    List<String> tokens = new ArrayList<>();
    for (SubscribeUpdate update : updates) {
      SlotStatus status = update.getSlot().getStatus();
      if (update.hasTransaction()) {
        tokens.add(
            update.getTransaction().getSlot()
                + "/"
                + update.getTransaction().getTransaction().getIndex());
      } else if (status == SlotStatus.SLOT_FINALIZED || status == SlotStatus.SLOT_DEAD) {
        tokens.add((status == SlotStatus.SLOT_DEAD ? "D" : "F") + update.getSlot().getSlot());
      }
    }
    return String.join(" ", tokens);
  }

  static void await(BooleanSupplier condition) {
    Await.until(condition::getAsBoolean);
  }

  @Override
  public void close() {
    http.shutdownNow();
    client.close();
    streams.close();
    runningLedger.close();
    assertEquals(List.of(), failures);
  }

  /// Returns plaintext gRPC settings, with compression and without the `meta` field.
  public static GrpcConfig grpcConfig(SocketAddress address) {
    return new GrpcConfig(
        address, Optional.empty(), (int) MemoryBudget.GRPC_REQUEST.bytes(), false, true, false);
  }
}
