package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.packet.select.Selection;
import org.vexor.quic.cache.CacheObserver;
import org.vexor.quic.path.Timer;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.NodeEnvironment;
import org.vexor.runtime.SendingService;
import org.vexor.runtime.VexorNode;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcClients;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.RpcUrl;
import org.vexor.solana.transaction.AccountMeta;
import org.vexor.solana.transaction.Instruction;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.landing.ClusterSources;
import org.vexor.tpu.landing.SendDriver;
import org.vexor.tpu.landing.SendOptions;
import org.vexor.tpu.landing.SendRequest;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.landing.Submission;
import org.vexor.tpu.leader.FanOut;
import org.vexor.tpu.send.LeaderLink;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.TransactionSender;

/// One run of the sending simulation, determined by a seed. Transactions are sent to an
/// [ExecutingChain] with forks and skipped leaders, under [SendingFaults], and checked by
/// [SendingInvariants]. The retry logic is the real one, but there is no QUIC transport: each
/// attempt reaches its leader, or is lost, at the moment it is queued.
final class SendingSimulation implements NodeEnvironment, Timer, HistoryListener {
  /// Ends the trace line of a received block that has transactions and is later abandoned.
  static final String IN_DEAD_BLOCK = "IN_DEAD_BLOCK";

  private static final int SUBMITTING_SLOTS = 180;

  /// Allows for an expiry that is counted from a slot extrapolated over a whole pause.
  private static final int MAX_SLOTS = 1_000;

  private static final EngineOptions ENGINE = new EngineOptions(1_472, 256, 512);
  private static final Pubkey PAYER = ScriptedChain.key(5).publicKey();

  private final Sender kind;
  private final SplittableRandom random;
  private final ExecutingChain chain;
  private final SendingFaults faults;
  private final Provider provider;
  private final SendingInvariants invariants;
  private final MemoryNetwork network;
  private final PacketPort turbine;
  private final Queue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::atNs).thenComparingLong(Task::order));

  /// The transactions that have reached each leader, by the leader's identity in base58.
  private final Map<String, Map<Signature, Transaction>> inboxes = new HashMap<>();

  private final List<ExecutingChain.Block> blocks = new ArrayList<>();
  private final List<String> trace = new ArrayList<>();
  private boolean isLeaderDown;
  private long leaderResponseNs;
  private long scheduledTaskCount;
  private int submittedCount;

  /// The owner of the sending service.
  enum Sender {
    /// A node, which receives shreds and verifies finality.
    NODE,

    /// The library and the commands, which have only an RPC node and its slot notifications.
    CLIENT
  }

  private record Task(long atNs, long order, Runnable action) {}

  private SendingSimulation(long seed, Sender kind, Set<Provider.Limit> limits) {
    this.kind = kind;
    random = new SplittableRandom(seed);
    faults = new SendingFaults(random.split(), limits);
    chain =
        new ExecutingChain(
            random,
            kind == Sender.NODE,
            Provider.statusCacheBlocks(seed, limits),
            () -> faults.clusterTime().getEpochSecond());
    provider =
        new Provider(
            (method, params, lagSlots) -> chain.call(method, params, rpcSlot(lagSlots)),
            faults::has,
            this::nanoTime);
    invariants = new SendingInvariants(chain, faults);
    network = new MemoryNetwork(seed, this::nanoTime);
    turbine = network.engine(ENGINE).open(PortOptions.bind(Endpoint.loopback(0)), (_, _) -> {});
  }

  private long rpcSlot(long lagSlots) {
    return Math.max(faults.nextRpcSlot() - lagSlots, lagSlots > 0 ? ExecutingChain.FIRST_SLOT : 0);
  }

  /// Runs the simulation, and returns a trace with a line for each state change of each
  /// transaction.
  static List<String> run(long seed, Sender kind, Set<Provider.Limit> limits) throws Exception {
    var simulation = new SendingSimulation(seed, kind, limits);
    try {
      switch (kind) {
        case NODE -> simulation.runNode();
        case CLIENT -> simulation.runClient();
      }
      return simulation.trace;
    } catch (AssertionError e) {
      SendingFaults faults = simulation.faults;
      throw new AssertionError(
          "seed %d, %s, %s, slot %d, fault %s: %s"
              .formatted(seed, kind, limits, faults.slot(), faults.fault(), e.getMessage()),
          e);
    }
  }

  private void runNode() throws Exception {
    var sending = new SendingService(_ -> this::createSender, this);
    NodeConfig config =
        NodeConfig.builder()
            .environment(this)
            .identity(ScriptedChain.key(9))
            .shredVersion(ScriptedChain.SHRED_VERSION)
            .rpc("localhost")
            .tvuBind(SimulatedCluster.TVU.toString())
            .service(sending)
            .log((level, message) -> assertNotEquals(System.Logger.Level.ERROR, level, message))
            .build();
    try (VexorNode node = VexorNode.startEmbedded(config)) {
      var readiness = new SendingReadiness(chain, faults, trace::add);
      IntSupplier cycle =
          () -> {
            int work = node.doWork();
            readiness.check(sending.notReadyReason(), node.notReadyReason());
            return work;
          };
      run(sending.transactions(), cycle, _ -> {});
      // Throws if the node has terminated with a failure.
      node.termination().getNow(null);
      assertTrue(sending.finalizedSlot().orElse(0) > faults.slot() - 100, "finality must keep up");
      assertEquals(
          chain.servedSchedules.stream().distinct().toList(),
          chain.servedSchedules,
          "a leader schedule was fetched twice");
    }
  }

  private void runClient() {
    var rpc = new ClusterRpc(rpcClient());
    var cluster =
        new ClusterSources(
            this::nanoTime,
            slot -> Optional.of(ExecutingChain.leader(slot).publicKey()),
            _ -> Optional.empty(),
            () -> -1,
            false,
            Optional.of(new ClusterSources.Rpc(rpc, ExecutingChain.EPOCHS, _ -> {}, _ -> {})),
            Optional.empty());
    var rules = new SendOptions(FanOut.DEFAULT, false, "confirmed", true);
    var driver =
        new SendDriver(
            cluster, this::createSender, rules, this, SendTransactionService.MAX_POOL_SIZE);
    try (var service = driver.service()) {
      IntSupplier cycle =
          () -> {
            driver.pollRpc();
            return driver.doWork();
          };
      run(service, cycle, driver::onSlot);
    }
  }

  private void run(SendTransactionService service, IntSupplier cycle, LongConsumer slotListener) {
    int firstSlot = faults.firstSubmissionSlot();
    for (;
        faults.elapsedSlots() < firstSlot + SUBMITTING_SLOTS || !haveAllEnded(service);
        faults.step()) {
      if (faults.beginSlot()) {
        assertTrue(
            faults.elapsedSlots() < firstSlot + MAX_SLOTS, "not every transaction has ended");
        produceBlock();
        invariants.checkStatuses(service);
        if (!faults.isRpcDown() && faults.fault() != SendingFaults.Fault.WEBSOCKET_OUTAGE) {
          slotListener.accept(rpcSlot(provider.lagSlots()));
        }
      }
      for (int cycles = 0; cycle.getAsInt() > 0; cycles++) {
        assertTrue(cycles < 1_000, "the sender must become idle within 1,000 cycles");
      }
      while (tasks.element().atNs() <= nanoTime()) {
        tasks.remove().action().run();
      }
      leaderResponseNs = faults.reachesLeaders() ? nanoTime() : leaderResponseNs;
      invariants.afterStep(service);
      if (faults.elapsedSlots() > firstSlot
          && faults.elapsedSlots() < firstSlot + SUBMITTING_SLOTS
          && random.nextInt(faults.isStalled() ? 40 : 6) == 0) {
        submit(service);
      }
    }
    invariants.checkOutcomes(service);
  }

  private boolean haveAllEnded(SendTransactionService service) {
    return faults.healthyNs() > 0
        && service.endCounts().values().stream().mapToLong(Long::longValue).sum() >= submittedCount;
  }

  private void produceBlock() {
    long slot = faults.slot();
    boolean mayFail = faults.elapsedSlots() > 8;
    if (slot % 4 == 0) {
      isLeaderDown = mayFail && !isLeaderDown && random.nextInt(6) == 0;
    }
    Map<Signature, Transaction> inbox = inbox(ExecutingChain.leader(slot).publicKey().toString());
    if (!isLeaderDown) {
      ExecutingChain.Block block =
          chain.produce(slot, mayFail && random.nextInt(8) == 0, inbox.values());
      blocks.add(block);
      boolean isReceived =
          kind == Sender.NODE && faults.fault() != SendingFaults.Fault.TURBINE_OUTAGE;
      invariants.onBlock(block, isReceived);
      if (isReceived) {
        if (block.isDead() && !block.errors().isEmpty()) {
          trace.add(slot + " " + IN_DEAD_BLOCK);
        }
        for (byte[] shred : block.shreds()) {
          turbine.send(MemorySegment.ofArray(shred), 0, shred.length, SimulatedCluster.TVU);
        }
        turbine.flush();
      }
    }
    inbox.clear();
  }

  private Map<Signature, Transaction> inbox(String leader) {
    return inboxes.computeIfAbsent(leader, _ -> new LinkedHashMap<>());
  }

  /// Submits a transaction that uses a durable nonce, an old blockhash, or the newest blockhash.
  /// Either blockhash may belong to a dead block. Some are old bytes, which landed long ago.
  private void submit(SendTransactionService service) {
    var message = new MessageBuilder(PAYER);
    boolean usesNonce = random.nextInt(8) == 0;
    int blockAge = random.nextBoolean() ? 0 : random.nextInt(Math.min(blocks.size(), 170));
    boolean isOld = random.nextInt(12) == 0;
    ExecutingChain.Block block = isOld ? chain.oldBlock : blocks.get(blocks.size() - 1 - blockAge);
    byte[] bytes = new byte[Signature.LENGTH];
    random.nextBytes(bytes);
    Signature signature = Signature.of(bytes);
    if (isOld) {
      block.errors().put(signature, "");
    }
    // Bytes that have landed, and are sent again while their blockhash is valid.
    if (!isOld && !usesNonce && blockAge > 30 && bytes[0] % 4 == 0) {
      chain
          .tip()
          .ancestry()
          .filter(each -> each.parent() != null && each.parent().ref().equals(block.ref()))
          .findFirst()
          .ifPresent(child -> child.errors().put(signature, ""));
    }
    // A durable nonce transaction starts with the system program's AdvanceNonceAccount (4).
    if (usesNonce) {
      chain.addNonce(
          signature, random.nextBoolean() ? faults.slot() + random.nextInt(1, 40) : Long.MAX_VALUE);
      message.add(
          new Instruction(
              Pubkey.ZERO,
              List.of(AccountMeta.writable(ExecutingChain.nonceAccountOf(signature))),
              Octets.of(new byte[] {4, 0, 0, 0})));
    }
    message.add(SystemProgram.transfer(PAYER, PAYER, 1));
    var transaction =
        new Transaction(
            List.of(signature),
            message.buildLegacy(usesNonce ? ExecutingChain.NONCE : block.blockhash()));
    invariants.onSubmitting(transaction, random.nextInt(4) == 0, usesNonce ? chain.tip() : block);
    assertEquals(
        Submission.ACCEPTED,
        service.submit(SendRequest.of(signature, transaction.toByteArray(), SendRequest.NO_LIMIT)));
    invariants.onSubmitted(signature, service.outcome(signature));
    submittedCount++;
  }

  /// Checks each state change, and delivers most send attempts to the leader named in `detail`.
  @Override
  public void step(Signature signature, Step step, String detail) {
    trace.add(faults.slot() + " " + step);
    invariants.onStep(signature, step);
    SendingInvariants.Submitted request = invariants.get(signature);
    if (step == Step.QUEUED
        && !request.isIgnored
        && !faults.isStalled()
        && faults.reachesLeaders()
        && random.nextInt(3) != 0) {
      inbox(detail.substring(0, detail.indexOf('@'))).put(signature, request.transaction);
    }
  }

  private TransactionSender createSender(SenderOptions options) {
    TransactionSender sender =
        QuicSender.start(
            _ -> new CompletableFuture<>(),
            options.withUnreachableTimeout(Duration.ZERO),
            this,
            random(),
            CacheObserver.NONE);
    // There are no connections, so the leaders' responses are simulated.
    return (TransactionSender)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {TransactionSender.class},
            (_, method, arguments) ->
                method.getName().equals("link")
                    ? Optional.of(
                        new LeaderLink(
                            OptionalLong.of(leaderResponseNs),
                            OptionalLong.of(leaderResponseNs),
                            "timeout"))
                    : method.invoke(sender, arguments));
  }

  @Override
  public long nowNs() {
    return nanoTime();
  }

  @Override
  public void after(Duration delay, Runnable task) {
    tasks.add(new Task(nanoTime() + delay.toNanos(), scheduledTaskCount++, task));
  }

  @Override
  public long nanoTime() {
    return faults.nowNs();
  }

  @Override
  public long currentTimeMillis() {
    return faults.unixMs();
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
  public RpcClient rpcClient(RpcClients configured, boolean hasPriority) {
    return rpcClient();
  }

  private RpcClient rpcClient() {
    return RpcClient.inProcess(
        RpcUrl.parse("localhost"),
        (method, parameters) -> {
          if (faults.isRpcDown()) {
            throw new RpcException("connection refused", RpcException.NO_RESPONSE);
          }
          return provider.call(method, parameters);
        },
        faults::clusterTime);
  }
}
