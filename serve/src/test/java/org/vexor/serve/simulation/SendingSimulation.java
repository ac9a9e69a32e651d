package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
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
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.sending.SendingService;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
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
import org.vexor.tpu.history.Sighting;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionStory;
import org.vexor.tpu.landing.LandingRules;
import org.vexor.tpu.send.LeaderSource;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SendListener;
import org.vexor.tpu.send.SendRequest;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.Submission;
import org.vexor.tpu.send.TransactionSender;

/// One run of the sending simulation, determined by a seed. A node's [SendingService] sends
/// transactions to an [ExecutingChain] with forks and skipped leaders, while at times the RPC node
/// lags or is down, or turbine fails. The retry logic is the real one, but there is no QUIC
/// transport: each attempt reaches its leader, or is lost, at the moment it is queued.
final class SendingSimulation implements NodeEnvironment, Timer, HistoryListener {
  private static final long STEP_NS = 100_000_000;
  private static final int STEPS_PER_SLOT = 4;
  private static final int SUBMITTING_SLOTS = 200;
  private static final int MAX_SLOTS = 520;
  private static final int EPISODE_SLOTS = 50;
  private static final EngineOptions ENGINE = new EngineOptions(1_472, 256, 512);
  private static final Pubkey PAYER = ScriptedChain.key(5).publicKey();

  private final SplittableRandom random;
  private final ExecutingChain chain;
  private final MemoryNetwork network;
  private final PacketPort turbine;
  private final SendingService sending = new SendingService(_ -> this::createSender, this);
  private final Queue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::atNs).thenComparingLong(Task::order));
  private final Map<Signature, SubmittedTransaction> submitted = new LinkedHashMap<>();

  /// The transactions that have reached each leader, by the leader's identity in base58.
  private final Map<String, Map<Signature, Transaction>> inboxes = new HashMap<>();

  private final List<ExecutingChain.Block> broadcastBlocks = new ArrayList<>();
  private final List<String> trace = new ArrayList<>();
  private final Set<Signature> expired = new HashSet<>();
  private Episode episode = Episode.HEALTHY;
  private boolean isLeaderDown;
  private long replayedSlot = ExecutingChain.FIRST_SLOT;
  private long stepCount;
  private long scheduledTaskCount;

  /// The fault that is active during an episode, which is a period of [#EPISODE_SLOTS] slots. The
  /// last ten slots of each episode are always healthy.
  private enum Episode {
    HEALTHY,
    RPC_LAG,
    RPC_OUTAGE,
    TURBINE_OUTAGE
  }

  private record Task(long atNs, long order, Runnable action) {}

  /// A transaction that was submitted in the simulation step `step`. If `isIgnored` is true, all
  /// leaders ignore it, as if its fee were too low.
  private record SubmittedTransaction(
      Transaction transaction, long step, long lastValidHeight, boolean isIgnored) {}

  private SendingSimulation(long seed) {
    random = new SplittableRandom(seed);
    chain = new ExecutingChain(random);
    network = new MemoryNetwork(seed, this::nanoTime);
    turbine = network.engine(ENGINE).open(PortOptions.bind(Endpoint.loopback(0)), (_, _) -> {});
  }

  /// Runs the simulation, and returns a trace with a line for each state change of each
  /// transaction.
  static List<String> run(long seed) throws Exception {
    var simulation = new SendingSimulation(seed);
    try {
      simulation.run();
      return simulation.trace;
    } catch (AssertionError e) {
      throw new AssertionError(
          "seed %d, slot %d, %s: %s"
              .formatted(seed, simulation.slot(), simulation.episode, e.getMessage()),
          e);
    }
  }

  private void run() throws Exception {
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
      for (;
          elapsedSlots() < SUBMITTING_SLOTS
              || sending.transactions().open() > 0
              || episode != Episode.HEALTHY;
          stepCount++) {
        assertTrue(elapsedSlots() < MAX_SLOTS, "timed out waiting for the transactions to end");
        if (stepCount % STEPS_PER_SLOT == 0) {
          beginSlot();
        }
        for (int cycles = 0; node.doWork() > 0; cycles++) {
          assertTrue(cycles < 1_000, "the node must become idle within 1,000 cycles");
        }
        while (tasks.element().atNs() <= nanoTime()) {
          tasks.remove().action().run();
        }
        if (elapsedSlots() > 20 && elapsedSlots() < SUBMITTING_SLOTS && random.nextInt(6) == 0) {
          submit();
        }
      }
      // Throws if the node has terminated with a failure.
      node.termination().getNow(null);
      assertTrue(sending.finalizedSlot().orElse(0) > slot() - 100, "finality must keep up");
      checkOutcomes();
    }
  }

  private long slot() {
    return ExecutingChain.FIRST_SLOT + elapsedSlots();
  }

  private long elapsedSlots() {
    return stepCount / STEPS_PER_SLOT;
  }

  private void beginSlot() {
    if (elapsedSlots() % EPISODE_SLOTS == 0 && elapsedSlots() > 0) {
      episode = Episode.values()[random.nextInt(Episode.values().length)];
    } else if (elapsedSlots() % EPISODE_SLOTS == EPISODE_SLOTS - 10) {
      episode = Episode.HEALTHY;
    }
    if (slot() % 4 == 0) {
      isLeaderDown = elapsedSlots() > 8 && !isLeaderDown && random.nextInt(6) == 0;
    }
    Map<Signature, Transaction> inbox = inbox(ExecutingChain.leader(slot()).publicKey().toString());
    if (!isLeaderDown) {
      boolean isDead = elapsedSlots() > 8 && random.nextInt(8) == 0;
      ExecutingChain.Block block = chain.produce(slot(), isDead, inbox.values());
      block
          .errors()
          .keySet()
          .forEach(
              signature ->
                  assertTrue(
                      isDead || !expired.contains(signature), "an expired transaction landed"));
      if (episode != Episode.TURBINE_OUTAGE) {
        broadcastBlocks.add(block);
        block
            .shreds()
            .forEach(
                shred ->
                    turbine.send(
                        MemorySegment.ofArray(shred), 0, shred.length, SimulatedCluster.TVU));
        turbine.flush();
      }
    }
    inbox.clear();
    replayedSlot = Math.max(replayedSlot, slot() - (episode == Episode.RPC_LAG ? 25 : 0));
    submitted.keySet().forEach(this::checkStatus);
  }

  private Map<Signature, Transaction> inbox(String leader) {
    return inboxes.computeIfAbsent(leader, _ -> new LinkedHashMap<>());
  }

  /// Submits a transaction that uses a durable nonce, an old blockhash, or the newest blockhash.
  /// Either blockhash may belong to a dead block.
  private void submit() {
    var message = new MessageBuilder(PAYER);
    boolean usesNonce = random.nextInt(8) == 0;
    int blockAge = random.nextBoolean() ? 0 : random.nextInt(Math.min(broadcastBlocks.size(), 170));
    ExecutingChain.Block block = broadcastBlocks.get(broadcastBlocks.size() - 1 - blockAge);
    // A durable nonce transaction starts with the system program's AdvanceNonceAccount (4).
    if (usesNonce) {
      message.add(
          new Instruction(
              Pubkey.ZERO,
              List.of(AccountMeta.writable(ScriptedChain.key(4).publicKey())),
              Octets.of(new byte[] {4, 0, 0, 0})));
    }
    message.add(SystemProgram.transfer(PAYER, PAYER, 1));
    byte[] bytes = new byte[Signature.LENGTH];
    random.nextBytes(bytes);
    var transaction =
        new Transaction(
            List.of(Signature.of(bytes)),
            message.buildLegacy(usesNonce ? ExecutingChain.NONCE : block.blockhash()));
    long height = (usesNonce ? chain.tip() : block).height();
    submitted.put(
        Signature.of(bytes),
        new SubmittedTransaction(
            transaction,
            stepCount,
            height + ExecutingChain.MAX_BLOCKHASH_AGE,
            random.nextInt(4) == 0));
    assertEquals(
        Submission.ACCEPTED,
        sending
            .transactions()
            .submit(SendRequest.of(Signature.of(bytes), transaction.toByteArray(), slot() + 165)));
  }

  /// Checks each state change, and delivers most send attempts to the leader named in `detail`.
  @Override
  public void step(Signature signature, Step step, String detail) {
    trace.add(slot() + " " + signature + " " + step);
    SubmittedTransaction request = Objects.requireNonNull(submitted.get(signature));
    switch (step) {
      case QUEUED -> {
        assertTrue(
            request.step() == stepCount || chain.tip().height() <= request.lastValidHeight(),
            "an expired transaction must not be resent");
        if (!request.isIgnored() && random.nextInt(3) != 0) {
          inbox(detail.substring(0, detail.indexOf('@'))).put(signature, request.transaction());
        }
      }
      case CONFIRMED, FINALIZED -> checkResult(signature);
      case EXPIRED -> {
        assertEquals(
            Optional.empty(),
            chain.tip().findBlockWith(signature).map(ExecutingChain.Block::slot),
            "a transaction reported as expired must not be in the chain");
        expired.add(signature);
      }
      default -> {}
    }
  }

  private TransactionStory historyEntry(Signature signature) {
    return sending.transactions().history().find(signature).orElseThrow();
  }

  private static Optional<String> expectedError(ExecutingChain.Block block, Signature signature) {
    String expectedError = block.errors().get(signature);
    assertNotNull(expectedError, "the reported block must contain the transaction");
    return expectedError.isEmpty() ? Optional.empty() : Optional.of('"' + expectedError + '"');
  }

  /// Checks that the transaction's cached status, at any commitment, has the execution result of
  /// the block that the status refers to.
  private void checkStatus(Signature signature) {
    sending
        .transactions()
        .cachedStatus(signature)
        .ifPresent(
            status ->
                assertEquals(
                    expectedError(
                        Objects.requireNonNull(chain.blocks.get(status.slot())), signature),
                    status.error()));
  }

  private void checkResult(Signature signature) {
    ExecutingChain.Block block =
        chain
            .tip()
            .findBlockWith(signature)
            .orElseGet(() -> fail("confirmed but not in the chain"));
    Sighting reported = historyEntry(signature).seen().orElseThrow();
    assertEquals(block.slot(), reported.slot());
    assertEquals(expectedError(block, signature), reported.error());
  }

  private void checkOutcomes() {
    submitted.forEach(
        (signature, request) -> {
          TransactionStory historyEntry = historyEntry(signature);
          if (chain.tip().findBlockWith(signature).isPresent()) {
            assertTrue(
                LandingRules.DEFAULT.isSatisfiedBy(historyEntry.commitment()),
                historyEntry.toString());
            checkResult(signature);
          } else if (request
              .transaction()
              .message()
              .recentBlockhash()
              .equals(ExecutingChain.NONCE)) {
            assertTrue(
                historyEntry.reason().contains("not resent after 150 blocks"),
                historyEntry.toString());
          } else {
            assertEquals(Stage.EXPIRED, historyEntry.stage(), historyEntry.toString());
          }
        });
    assertEquals(
        chain.servedSchedules.stream().distinct().toList(),
        chain.servedSchedules,
        "a leader schedule was fetched twice");
  }

  private TransactionSender createSender(
      SenderOptions options, LeaderSource leaders, SendListener listener) {
    return QuicSender.start(
        _ -> new CompletableFuture<>(),
        options.withUnreachableTimeout(Duration.ZERO),
        leaders,
        listener,
        this,
        random(),
        CacheObserver.NONE);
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
  public RpcClient rpcClient(RpcClients configured, boolean hasPriority) {
    return RpcClient.inProcess(
        RpcUrl.parse("localhost"),
        (method, parameters) -> {
          if (episode == Episode.RPC_OUTAGE) {
            throw new RpcException("connection refused", RpcException.NO_ANSWER);
          }
          return chain.call(method, parameters, replayedSlot);
        });
  }
}
