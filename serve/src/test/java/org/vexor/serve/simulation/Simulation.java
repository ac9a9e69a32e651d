package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.vexor.runtime.FinalizedTransactions;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.NodeListener;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.finality.ChainLimits;
import org.vexor.runtime.finality.FinalBlock;
import org.vexor.solana.Signature;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.crypto.Keypair;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.block.SlotProgress;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.FinalityLog;
import org.vexor.turbine.store.StoreContent;

/// One run of the simulation, determined by a seed. A [VexorNode] follows a [SimulatedCluster]
/// through a schedule of faults, while this class checks what the node and its stream consumers
/// deliver.
final class Simulation implements NodeListener {
  private static final Map<Integer, ScriptedChain> CHAINS_BY_VARIANT = new ConcurrentHashMap<>();
  private static final Keypair IDENTITY = ScriptedChain.key(9);
  private static final ChainLimits LIMITS = new ChainLimits(true, 1_000, Duration.ofSeconds(7));

  /// The number of slots at the end of the chain that consumers need not have received, because
  /// those blocks may still be waiting for their lookup tables.
  private static final int TABLE_DELAY_SLOTS = 8;

  private final ScriptedChain chain;
  private final FaultSchedule faults;
  private final SimulatedCluster cluster;
  private final Consumers consumers;
  private final Path directory;
  private final List<String> trace = new ArrayList<>();
  private final Set<BlockRef> completedBlocks = new HashSet<>();
  private final ArrayDeque<Signature> expectedTransactions = new ArrayDeque<>();
  private int restartCount;
  private boolean isKilled;

  /// True from a restart until the node reports its first finalized block or gap.
  private boolean isResuming;

  /// The slot after the last finalized block or gap that the node has reported.
  private long nextSlot = ScriptedChain.FIRST_SLOT;

  private long lastDeliveryNs;

  private Simulation(long seed, Path directory) throws IOException {
    var random = new SplittableRandom(seed);
    this.directory = directory;
    chain = CHAINS_BY_VARIANT.computeIfAbsent((int) (seed % 8), ScriptedChain::new);
    faults = FaultSchedule.generate(random);
    cluster = new SimulatedCluster(chain, faults, random, directory.resolve("cluster"));
    consumers = new Consumers(chain, faults, random.split(), this::checkUnavoidable);
  }

  /// Runs the simulation, and returns a trace of everything that the node reported, with
  /// timestamps.
  static List<String> run(long seed, Path directory) throws Exception {
    var simulation = new Simulation(seed, directory);
    try (var _ = simulation.cluster) {
      simulation.runNode();
      return simulation.trace;
    } catch (AssertionError | CompletionException e) {
      System.err.println(String.join("\n", simulation.trace));
      throw new AssertionError(
          "seed %d, slot %d: %s; %s"
              .formatted(seed, simulation.cluster.slot(), e.getMessage(), simulation.faults),
          e);
    }
  }

  private Path ledgerDirectory(int runIndex) {
    return directory.resolve("ledger-" + runIndex);
  }

  private void runNode() throws Exception {
    for (; ; restartCount++) {
      while (faults.isActive(FaultSchedule.Kind.CRASH, cluster.slot())) {
        cluster.step();
      }
      try (VexorNode node = start()) {
        while (cluster.slot() <= ScriptedChain.LAST_SLOT
            && !faults.isActive(FaultSchedule.Kind.CRASH, cluster.slot())) {
          step(node);
        }
        if (cluster.slot() > ScriptedChain.LAST_SLOT) {
          checkCaughtUp(node);
          return;
        }
        kill();
      }
    }
  }

  private VexorNode start() throws Exception {
    isKilled = false;
    isResuming = restartCount > 0;
    expectedTransactions.clear();
    return VexorNode.startEmbedded(
        NodeConfig.builder()
            .environment(cluster)
            .identity(IDENTITY)
            .entrypoint(SimulatedCluster.ENTRYPOINT.toString())
            .rpc("localhost")
            .tvuBind(SimulatedCluster.TVU.toString())
            .ledger(ledgerDirectory(restartCount))
            .repair(LIMITS)
            .listener(this)
            .service(consumers.restart())
            .service(
                new FinalizedTransactions(
                    (transaction, _) ->
                        assertEquals(
                            expectedTransactions.poll(),
                            Signature.of(transaction.bytes(), transaction.signatureOffset(0))),
                    this::checkUnavoidable))
            .log(
                (level, message) -> {
                  assertNotEquals(System.Logger.Level.ERROR, level, message);
                  addTrace(message);
                })
            .build());
  }

  /// Simulates a crash: the restarted node sees only what is on disk now.
  private void kill() throws IOException {
    isKilled = true;
    Path nextLedger = Files.createDirectory(ledgerDirectory(restartCount + 1));
    try (Stream<Path> files = Files.list(ledgerDirectory(restartCount))) {
      for (Path file : files.toList()) {
        Files.copy(file, nextLedger.resolve(file.getFileName()));
      }
    }
  }

  private void step(VexorNode node) throws IOException, InterruptedException {
    cluster.step();
    for (int cycles = 0; node.doWork() > 0; cycles++) {
      assertTrue(cycles < 1_000, "the node must become idle within 1,000 cycles");
    }
    consumers.step(cluster.slot(), cluster.nanoTime());
    if (node.notReadyReason().isEmpty()) {
      assertTrue(
          cluster.nanoTime() - lastDeliveryNs < 7_000_000_000L && cluster.slot() - nextSlot < 48,
          "the node must not report ready while it lags the cluster");
    }
  }

  private void checkCaughtUp(VexorNode node) throws IOException {
    // Throws if the node has terminated with a failure.
    node.termination().getNow(null);
    assertEquals(ScriptedChain.LAST_SLOT, nextSlot, "the node must reach the end of the chain");
    assertEquals(Optional.empty(), node.notReadyReason());
    assertEquals(
        List.of(),
        List.copyOf(expectedTransactions),
        "all finalized transactions must be delivered");
    assertEquals(
        List.of(),
        node.context().receiver().progress().slots().stream()
            .filter(
                slot ->
                    slot.state() == SlotProgress.State.FILLING
                        && slot.slot() <= ScriptedChain.LAST_SLOT)
            .toList(),
        "no incomplete slot may remain in memory");
    FinalityLog finalityLog = StoreContent.open(ledgerDirectory(restartCount)).finality();
    for (ScriptedChain.Block block : chain.blocks.headMap(ScriptedChain.LAST_SLOT).values()) {
      ChainEntry entry = finalityLog.from(block.ref().slot()).orElseThrow();
      if (entry instanceof ChainEntry.Gap gap) {
        checkUnavoidable(gap);
      } else {
        assertEquals(new ChainEntry.Block(block.ref(), block.parentSlot()), entry);
      }
    }
    consumers.checkCaughtUp(ScriptedChain.LAST_SLOT - TABLE_DELAY_SLOTS);
    addTrace("requests " + cluster.repairRequestCount());
  }

  /// Checks that a gap was unavoidable. Each of its blocks must be unreadable, or the cluster must
  /// have withheld it or one of the next two blocks, which may carry its finality certificate.
  private void checkUnavoidable(ChainEntry.Gap gap) {
    for (long slot : chain.blocks.subMap(gap.firstSlot(), gap.lastSlot() + 1).keySet()) {
      assertTrue(
          !Objects.requireNonNull(chain.blocks.get(slot)).isReadable()
              || chain.blocks.tailMap(slot).keySet().stream()
                  .limit(3)
                  .anyMatch(laterSlot -> faults.isActive(FaultSchedule.Kind.WITHHELD, laterSlot)),
          () -> "the gap was avoidable: " + gap);
    }
  }

  /// Checks that a finalized block or gap continues the chain reported so far, and records it.
  private void onChainEntry(ChainEntry entry) {
    addTrace(entry.toString());
    // After a crash the node may repeat its last chain entries, but it must never skip one.
    if (!isResuming || entry.firstSlot() > nextSlot) {
      assertEquals(nextSlot, entry.firstSlot(), "finalized blocks and gaps must be consecutive");
    }
    isResuming = false;
    nextSlot = entry.lastSlot() + 1;
    lastDeliveryNs = cluster.nanoTime();
  }

  private void addTrace(String event) {
    trace.add(cluster.nanoTime() / 1_000_000 + " ms " + event);
  }

  @Override
  public void finished(BlockSummary block) {
    addTrace("complete " + block.slot());
    completedBlocks.add(new BlockRef(block.slot(), block.blockId().orElseThrow()));
  }

  @Override
  public void finalized(FinalBlock block) {
    if (isKilled) {
      return;
    }
    ScriptedChain.Block expectedBlock = chain.blocks.get(block.block().slot());
    assertEquals(expectedBlock.ref(), block.block());
    assertTrue(
        completedBlocks.contains(expectedBlock.ref()),
        "a block must be complete before it is finalized");
    expectedTransactions.addAll(
        expectedBlock.isReadable() ? expectedBlock.transactions() : List.of());
    onChainEntry(new ChainEntry.Block(block.block(), block.parentSlot()));
  }

  @Override
  public void gap(ChainEntry.Gap gap) {
    if (!isKilled) {
      checkUnavoidable(gap);
      onChainEntry(gap);
    }
  }
}
