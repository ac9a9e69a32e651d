package org.vexor.serve.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.vexor.gossip.bootstrap.EchoAnswer;
import org.vexor.gossip.bootstrap.IpEchoClient;
import org.vexor.gossip.crds.IpAddress;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.GossipListener;
import org.vexor.gossip.node.GossipOptions;
import org.vexor.gossip.service.GossipService;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.Impairment;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.NodeEnvironment;
import org.vexor.runtime.PortConfig;
import org.vexor.runtime.cluster.Entrypoints;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.SignatureVerifier;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcClients;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.RpcUrl;
import org.vexor.testkit.fs.FaultyFileSystem;
import org.vexor.turbine.repair.RepairServer;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreOptions;

/// A simulated cluster on an in-memory network with a simulated clock. It is also the
/// [NodeEnvironment] of the nodes under test. Its validators run the real gossip and repair server
/// code. One thread drives it; the methods of the environment are thread-safe.
final class SimulatedCluster implements NodeEnvironment, AutoCloseable {
  static final Endpoint ENTRYPOINT = Endpoint.loopback(8_000);
  static final Endpoint TVU = Endpoint.loopback(9_004);
  static final Duration SLOT_TIME = Duration.ofMillis(400);
  private static final int STEPS_PER_SLOT = 20;
  private static final long STEP_NS = SLOT_TIME.toNanos() / STEPS_PER_SLOT;
  private static final int STEPS_PER_GOSSIP_CYCLE = 4;
  private static final EngineOptions ENGINE = new EngineOptions(1_472, 256, 512);

  /// The result of each signature check of a Merkle root, by root, signature and key. All runs
  /// receive the same shreds, so this saves much of their time.
  private static final Map<ByteBuffer, Boolean> VERIFIED_ROOTS = new ConcurrentHashMap<>();

  final ScriptedChain chain;
  private final FaultSchedule faults;
  private final SplittableRandom random;
  private final SplittableRandom lossRandom;
  private final MemoryNetwork network;
  private final Provider provider = new Provider(this::respond, this::hasLimit, this::nanoTime);

  /// The data shreds from which the validators serve repair requests.
  private final ShredStore store;

  /// False for an RPC node of Agave 4.4, which has no method for validator sets.
  boolean servesValidatorSets = true;

  /// How far the wall clock of the running node is ahead of the validators'.
  volatile long clockOffsetMs;

  private final PacketPort turbinePort;
  private final List<GossipService> gossipServices = new ArrayList<>();
  private final List<RepairServer> repairServers = new ArrayList<>();

  /// The faults of each node, by the address of its TVU port.
  private final Map<Endpoint, FaultSchedule> receivers = new LinkedHashMap<>();

  private final AtomicLong nowNs = new AtomicLong();
  private final AtomicLong stepCount = new AtomicLong();

  SimulatedCluster(
      ScriptedChain chain, FaultSchedule faults, SplittableRandom random, Path directory)
      throws IOException {
    this.chain = chain;
    this.faults = faults;
    this.random = random;
    lossRandom = random.split();
    network = new MemoryNetwork(random.nextLong(), this::nanoTime);
    store = ShredStore.open(new FaultyFileSystem().wrap(directory), StoreOptions.ofBytes(1 << 30));
    turbinePort = network.engine(ENGINE).open(PortOptions.bind(Endpoint.loopback(0)), (_, _) -> {});
    for (Keypair identity : chain.validators()) {
      Endpoint address = ENTRYPOINT.withPort(ENTRYPOINT.port() + gossipServices.size());
      repairServers.add(
          new RepairServer(
              new RepairServer.Wiring(
                  network.engine(ENGINE),
                  PortOptions.bind(Endpoint.loopback(0)),
                  new Ed25519Signer(identity),
                  (_, _, _, _, _, _, _) -> true,
                  store.content(),
                  Map::of,
                  this::nanoTime,
                  this::clusterTimeMillis)));
      var options =
          GossipOptions.of(
              ScriptedChain.SHRED_VERSION,
              Map.of(
                  SocketKey.GOSSIP,
                  address,
                  SocketKey.SERVE_REPAIR,
                  repairServers.getLast().port().localEndpoint()),
              1,
              gossipServices.isEmpty() ? List.of() : List.of(ENTRYPOINT));
      gossipServices.add(
          GossipService.open(
              network.engine(ENGINE),
              PortOptions.bind(address),
              identity,
              options,
              new GossipListener() {},
              Optional.empty(),
              this::nanoTime,
              this::clusterTimeMillis,
              random()));
    }
  }

  /// Adds a node to turbine, and returns the part of its configuration that joins this cluster.
  ///
  /// @param number 0 for the first node
  /// @param nodeFaults the faults that affect turbine on the way to this node
  NodeConfig.Builder join(int number, FaultSchedule nodeFaults) {
    Endpoint tvu = tvu(number);
    receivers.put(tvu, nodeFaults);
    return NodeConfig.builder()
        .environment(this)
        .identity(ScriptedChain.key(9 + number))
        .entrypoint(ENTRYPOINT.toString())
        .rpc("localhost")
        .ports(new PortConfig(Optional.empty(), Optional.empty(), Optional.empty(), true))
        .tvuBind(tvu.toString());
  }

  private static Endpoint tvu(int nodeNumber) {
    return TVU.withPort(TVU.port() + 100 * nodeNumber);
  }

  long slot() {
    return ScriptedChain.FIRST_SLOT + stepCount.get() / STEPS_PER_SLOT;
  }

  /// The number of steps since the current slot began. Its block is sent in the first step, and has
  /// arrived after the third.
  long stepsInSlot() {
    return stepCount.get() % STEPS_PER_SLOT;
  }

  /// Whether the nodes cannot reach their RPC node.
  boolean isRpcDown() {
    return hasFault(FaultSchedule.Kind.RPC_OUTAGE) || hasFault(FaultSchedule.Kind.PARTITION);
  }

  /// The number of repair requests that the validators have received.
  long repairRequestCount() {
    return repairServers.stream().mapToLong(RepairServer::requestsServed).sum();
  }

  private boolean hasFault(FaultSchedule.Kind kind) {
    return faults.isActive(kind, slot());
  }

  /// Produces a block if a slot begins, runs the validators' gossip and repair servers once, and
  /// advances the clock by one step.
  void step() {
    if (stepsInSlot() == 0) {
      double lossRate = hasFault(FaultSchedule.Kind.LOSS) ? 0.1 : 0;
      network.impair(
          Impairment.NONE
              .withDelay(5_000_000, 40_000_000)
              .withDuplication(0.02)
              .withLoss(hasFault(FaultSchedule.Kind.PARTITION) ? 1 : lossRate));
      produceBlock();
    }
    stepWithinSlot();
    stepCount.incrementAndGet();
  }

  /// Like [#step], but the slot makes no progress.
  void stepWithinSlot() {
    if (nanoTime() / STEP_NS % STEPS_PER_GOSSIP_CYCLE == 0) {
      for (GossipService peer : gossipServices) {
        peer.doWork();
        peer.verify();
      }
    }
    repairServers.forEach(RepairServer::doWork);
    nowNs.addAndGet(STEP_NS);
  }

  /// Broadcasts the current slot's blocks as the active faults allow, and stores the block that
  /// will be finalized for repair, unless it is withheld.
  private void produceBlock() {
    ScriptedBlock block = chain.blocks.get(slot());
    ScriptedBlock losingBlock = chain.losingBlocks.get(slot());
    boolean isAvailable = block != null && !hasFault(FaultSchedule.Kind.WITHHELD);
    receivers.forEach(
        (tvu, nodeFaults) -> {
          boolean seesOnlyLoser = nodeFaults.isActive(FaultSchedule.Kind.EQUIVOCATION, slot());
          boolean seesBoth = nodeFaults.isActive(FaultSchedule.Kind.MIXED_EQUIVOCATION, slot());
          if (nodeFaults.isActive(FaultSchedule.Kind.PREMATURE_BLOCK, slot())) {
            broadcast(chain.prematureBlock(), tvu, nodeFaults);
          }
          if (losingBlock != null && (block == null || seesOnlyLoser || seesBoth)) {
            broadcast(losingBlock, tvu, nodeFaults);
          }
          if (block != null && isAvailable && (losingBlock == null || !seesOnlyLoser)) {
            broadcast(block, tvu, nodeFaults);
          }
        });
    if (block != null && isAvailable) {
      storeForRepair(block);
    }
  }

  private void storeForRepair(ScriptedBlock block) {
    try {
      for (byte[] shred : block.shreds()) {
        if (shred.length == ShredLayout.DATA_SHRED_BYTES) {
          store.append(0, shred, 0, shred.length);
        }
      }
      store.commit();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Sends blocks of past slots to a node again, as a delayed feed or an equivocating leader does.
  void resend(Collection<ScriptedBlock> blocks, int nodeNumber) {
    Endpoint tvu = tvu(nodeNumber);
    blocks.forEach(block -> broadcast(block, tvu, new FaultSchedule(List.of())));
  }

  private void broadcast(ScriptedBlock block, Endpoint tvu, FaultSchedule nodeFaults) {
    if (nodeFaults.isActive(FaultSchedule.Kind.TURBINE_OUTAGE, slot())) {
      return;
    }
    double lossRate =
        nodeFaults.isActive(FaultSchedule.Kind.HEAVY_LOSS, slot())
            ? 0.67
            : nodeFaults.isActive(FaultSchedule.Kind.LOSS, slot()) ? 0.37 : 0;
    for (byte[] shred : block.shreds()) {
      // Send coding shreds only when there is loss, because FEC recovery would dominate the run
      // time.
      boolean isNeeded = lossRate > 0 || shred.length == ShredLayout.DATA_SHRED_BYTES;
      if (isNeeded && lossRandom.nextDouble() >= lossRate) {
        turbinePort.send(MemorySegment.ofArray(shred), 0, shred.length, tvu);
      }
    }
    turbinePort.flush();
  }

  @Override
  public long nanoTime() {
    return nowNs.get();
  }

  @Override
  public long currentTimeMillis() {
    return clusterTimeMillis() + clockOffsetMs;
  }

  private long clusterTimeMillis() {
    return 1_800_000_000_000L + nanoTime() / 1_000_000;
  }

  @Override
  public synchronized RandomGenerator random() {
    return random.split();
  }

  @Override
  public SignatureVerifier verifier() {
    var verifier = new Ed25519Verifier();
    return (message, offset, length, signature, signatureOffset, key, keyOffset) -> {
      ByteBuffer signed =
          ByteBuffer.allocate(length + Signature.LENGTH + Pubkey.LENGTH)
              .put(message, offset, length)
              .put(signature, signatureOffset, Signature.LENGTH)
              .put(key, keyOffset, Pubkey.LENGTH)
              .flip();
      Function<ByteBuffer, Boolean> verify =
          _ -> verifier.verify(message, offset, length, signature, signatureOffset, key, keyOffset);
      return length == Hash.LENGTH
          ? VERIFIED_ROOTS.computeIfAbsent(signed, verify)
          : verify.apply(signed);
    };
  }

  @Override
  public PacketEngine tvuEngine(Selection selection) {
    return network.engine(ENGINE);
  }

  @Override
  public PacketEngine engine(String role, EngineOptions options) {
    return network.engine(ENGINE);
  }

  @Override
  public void background(Runnable task) {
    task.run();
  }

  @Override
  public void sleep(Duration duration) {
    for (long remainingNs = duration.toNanos(); remainingNs > 0; remainingNs -= STEP_NS) {
      step();
    }
  }

  @Override
  public Entrypoints.Survey query(Entrypoints entrypoints, Endpoint local) {
    var echoResponse =
        new IpEchoClient.Outcome.Answered(
            ENTRYPOINT,
            new EchoAnswer(IpAddress.of(TVU), OptionalInt.of(ScriptedChain.SHRED_VERSION)));
    return new Entrypoints.Survey(
        List.of(ENTRYPOINT),
        hasFault(FaultSchedule.Kind.PARTITION) ? List.of() : List.of(echoResponse),
        List.of());
  }

  @Override
  public RpcClient rpcClient(RpcClients configured, boolean hasPriority) {
    return RpcClient.inProcess(
        RpcUrl.parse("localhost"),
        (method, parameters) -> {
          if (isRpcDown()) {
            throw new RpcException("connection refused", RpcException.NO_RESPONSE);
          }
          return provider.call(method, parameters);
        });
  }

  private boolean hasLimit(Provider.Limit limit) {
    return switch (limit) {
      case RATE -> hasFault(FaultSchedule.Kind.PROVIDER_RATE);
      case KEYS -> hasFault(FaultSchedule.Kind.PROVIDER_KEYS);
      case FAR_BEHIND -> hasFault(FaultSchedule.Kind.PROVIDER_FAR_BEHIND);
      // A follower needs none of these.
      case SLOW_HISTORY, NO_HISTORY, BROKEN_HISTORY, MISSING_METHODS -> true;
    };
  }

  private JsonNode respond(String method, JsonNode parameters, long lagSlots) throws RpcException {
    if (!servesValidatorSets && method.endsWith("RankMap")) {
      throw new RpcException("Method not found", RpcException.METHOD_NOT_FOUND);
    }
    if (method.equals("getMultipleAccounts")) {
      long lag = lagSlots + (hasFault(FaultSchedule.Kind.RPC_LAG) ? 25 : 0);
      return chain.lookupTableAccounts(parameters, Math.max(0, slot() - lag));
    }
    return chain.call(method, parameters, slot());
  }

  /// Whether new lookup tables reach the nodes only late.
  boolean areTablesLate() {
    return hasFault(FaultSchedule.Kind.RPC_LAG)
        || hasLimit(Provider.Limit.RATE)
        || hasLimit(Provider.Limit.FAR_BEHIND);
  }

  @Override
  public void close() throws IOException {
    gossipServices.forEach(GossipService::close);
    store.close();
  }
}
