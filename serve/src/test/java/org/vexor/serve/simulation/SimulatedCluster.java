package org.vexor.serve.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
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
import org.vexor.runtime.NodeEnvironment;
import org.vexor.runtime.cluster.Entrypoints;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcClients;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.RpcUrl;
import org.vexor.turbine.repair.RepairServer;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreOptions;

/// A simulated cluster on an in-memory network with a simulated clock. It is also the
/// [NodeEnvironment] of the node under test. Its validators run the real gossip and repair server
/// code.
final class SimulatedCluster implements NodeEnvironment, AutoCloseable {
  static final Endpoint ENTRYPOINT = Endpoint.loopback(8_000);
  static final Endpoint TVU = Endpoint.loopback(9_004);
  private static final long STEP_NS = 20_000_000;
  private static final int STEPS_PER_SLOT = 20;
  private static final EngineOptions ENGINE = new EngineOptions(1_472, 256, 512);

  private final ScriptedChain chain;
  private final FaultSchedule faults;
  private final SplittableRandom random;
  private final MemoryNetwork network;

  /// The data shreds from which the validators serve repair requests.
  private final ShredStore store;

  private final PacketPort turbinePort;
  private final List<GossipService> gossipServices = new ArrayList<>();
  private final List<RepairServer> repairServers = new ArrayList<>();
  private long stepCount;

  SimulatedCluster(
      ScriptedChain chain, FaultSchedule faults, SplittableRandom random, Path directory)
      throws IOException {
    this.chain = chain;
    this.faults = faults;
    this.random = random;
    network = new MemoryNetwork(random.nextLong(), this::nanoTime);
    store = ShredStore.open(directory, StoreOptions.ofBytes(1 << 30));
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
                  this::currentTimeMillis)));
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
              this::currentTimeMillis,
              random()));
    }
  }

  long slot() {
    return ScriptedChain.FIRST_SLOT + stepCount / STEPS_PER_SLOT;
  }

  /// The number of repair requests that the validators have received.
  long repairRequestCount() {
    return repairServers.stream().mapToLong(RepairServer::asked).sum();
  }

  private boolean hasFault(FaultSchedule.Kind kind) {
    return faults.isActive(kind, slot());
  }

  /// Produces a block if a slot begins, runs the validators' gossip and repair servers once, and
  /// advances the clock by one step.
  void step() {
    if (stepCount % STEPS_PER_SLOT == 0) {
      double lossRate = hasFault(FaultSchedule.Kind.LOSS) ? 0.1 : 0;
      network.impair(
          Impairment.NONE
              .withDelay(5_000_000, 40_000_000)
              .withDuplication(0.02)
              .withLoss(hasFault(FaultSchedule.Kind.PARTITION) ? 1 : lossRate));
      produceBlock();
    }
    gossipServices.forEach(
        peer -> {
          peer.doWork();
          peer.verify();
        });
    repairServers.forEach(RepairServer::doWork);
    stepCount++;
  }

  /// Broadcasts the current slot's blocks as the active faults allow, and stores the block that
  /// will be finalized for repair, unless it is withheld.
  private void produceBlock() {
    ScriptedChain.Block block = chain.blocks.get(slot());
    ScriptedChain.Block losingBlock = chain.losingBlocks.get(slot());
    if (hasFault(FaultSchedule.Kind.PREMATURE_BLOCK)) {
      broadcast(chain.prematureBlock);
    }
    if (losingBlock != null
        && (block == null
            || hasFault(FaultSchedule.Kind.EQUIVOCATION)
            || hasFault(FaultSchedule.Kind.MIXED_EQUIVOCATION))) {
      broadcast(losingBlock);
    }
    if (block == null || hasFault(FaultSchedule.Kind.WITHHELD)) {
      return;
    }
    if (losingBlock == null || !hasFault(FaultSchedule.Kind.EQUIVOCATION)) {
      broadcast(block);
    }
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

  private void broadcast(ScriptedChain.Block block) {
    double lossRate =
        hasFault(FaultSchedule.Kind.HEAVY_LOSS)
            ? 0.67
            : hasFault(FaultSchedule.Kind.LOSS) ? 0.37 : 0;
    for (byte[] shred : block.shreds()) {
      // Send coding shreds only when there is loss, because FEC recovery would dominate the run
      // time.
      boolean isNeeded = lossRate > 0 || shred.length == ShredLayout.DATA_SHRED_BYTES;
      if (isNeeded
          && !hasFault(FaultSchedule.Kind.TURBINE_OUTAGE)
          && random.nextDouble() >= lossRate) {
        turbinePort.send(MemorySegment.ofArray(shred), 0, shred.length, TVU);
      }
    }
    turbinePort.flush();
  }

  @Override
  public long nanoTime() {
    return stepCount * STEP_NS;
  }

  @Override
  public long currentTimeMillis() {
    return 1_800_000_000_000L + nanoTime() / 1_000_000;
  }

  @Override
  public RandomGenerator random() {
    return random.split();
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
  public Entrypoints.Survey query(Entrypoints entrypoints) {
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
          if (hasFault(FaultSchedule.Kind.RPC_OUTAGE) || hasFault(FaultSchedule.Kind.PARTITION)) {
            throw new RpcException("connection refused", RpcException.NO_ANSWER);
          }
          if (method.equals("getMultipleAccounts")) {
            return chain.lookupTableAccounts(
                parameters, slot() - (hasFault(FaultSchedule.Kind.RPC_LAG) ? 25 : 0));
          }
          return chain.call(method, parameters, slot());
        });
  }

  @Override
  public void close() throws IOException {
    gossipServices.forEach(GossipService::close);
    store.close();
  }
}
