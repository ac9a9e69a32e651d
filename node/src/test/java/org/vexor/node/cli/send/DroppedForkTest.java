package org.vexor.node.cli.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.vexor.localnet.Consensus;
import org.vexor.localnet.Fault;
import org.vexor.localnet.LocalnetOptions;
import org.vexor.localnet.LocalnetRules;
import org.vexor.localnet.chain.SeenBlock;
import org.vexor.node.cli.localnet.RunningLocalnet;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.testkit.Await;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionStory;
import org.vexor.tpu.landing.SendOptions;
import org.vexor.tpu.landing.SendRequest;
import org.vexor.tpu.landing.Submission;
import org.vexor.tpu.landing.TransactionSubmitter;
import org.vexor.tpu.send.LeaderPaths;

/// Tests [TransactionSubmitter], the transaction sender, against an RPC node that repeatedly
/// follows a dead fork, which is a chain of blocks that the cluster abandons.
///
/// The first validator of the localnet serves RPC. Every two seconds during the first minute, a
/// fault is injected that isolates this validator for its next leader window (its next run of
/// consecutive leader slots). The blocks that it produces in that window form a dead fork.
final class DroppedForkTest {
  private static final int MIN_TRANSFERS = Integer.getInteger("vexor.fork.transfers", 300);
  private static final int BATCH_SIZE = 20;
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final long BATCH_INTERVAL_NS = 100_000_000;
  private static final long TIMEOUT_NS = 400_000_000_000L;

  /// The options of the cluster. Its stakes are derived from the seed; with seed 3, the first
  /// validator has a fifth of the stake, so the others can finalize blocks without it.
  private static final LocalnetOptions OPTIONS =
      LocalnetOptions.DEFAULT
          .withSeed(3)
          .withNodes(4)
          .withSlotNs(250_000_000)
          .withRules(
              LocalnetRules.DEFAULT
                  .withConsensus(Consensus.ALPENGLOW)
                  .withFaults(
                      LongStream.range(0, 30)
                          .<Fault>mapToObj(i -> new Fault.Forked(0, i * 2_000_000_000L))
                          .toList()));

  /// The blocks that the first validator has seen, by slot, including those of dead forks.
  private final Map<Long, SeenBlock> blocksBySlot = new ConcurrentHashMap<>();

  @Test
  void eachTransferLandsOnceOrExpires() throws Exception {
    try (RunningLocalnet cluster = new RunningLocalnet(OPTIONS);
        RpcClient client = new RpcClient(cluster.url(), Duration.ofSeconds(10))) {
      cluster.localnet().view().onBlock(block -> blocksBySlot.put(block.slot(), block));
      cluster.awaitBlock();
      ClusterRpc rpc = new ClusterRpc(client);
      try (TransactionSubmitter submitter =
          new TransactionSubmitter(
              rpc,
              Optional.empty(),
              loops -> LeaderPaths.direct(loops, ANY_PORT, 1, Keypair.generate()),
              SendOptions.DEFAULT,
              HistoryListener.NONE,
              line -> {})) {
        submitter.start();
        Await.until("a leader", () -> !submitter.service().plan().targets().isEmpty());
        List<Signature> signatures = sendTransfers(submitter, rpc);
        // A transaction with an unknown blockhash ends only after about 300 blocks.
        Await.until(
            Duration.ofNanos(TIMEOUT_NS),
            () -> "all transactions to end",
            () -> submitter.service().unconfirmedCount() == 0);
        assertOutcomes(
            signatures.stream()
                .map(each -> submitter.service().history().find(each).orElseThrow())
                .toList(),
            chain(rpc.slot("finalized")));
      }
    }
  }

  /// Returns the block of `lastSlot` and its ancestors in [#blocksBySlot], newest first.
  private List<SeenBlock> chain(long lastSlot) {
    List<SeenBlock> chain = new ArrayList<>();
    for (SeenBlock block = blocksBySlot.get(lastSlot);
        block != null;
        block = blocksBySlot.get(block.parent())) {
      chain.add(block);
    }
    return chain;
  }

  /// Sends transfers until at least [#MIN_TRANSFERS] have been sent, and then until one of them has
  /// been in a dead fork or the timeout has expired. Half of the transfers use the blockhash at the
  /// processed commitment level, which may belong to a dead fork.
  private static List<Signature> sendTransfers(TransactionSubmitter submitter, ClusterRpc rpc)
      throws Exception {
    TransactionSigner payer = TransactionSigner.of(Keypair.generate());
    List<Signature> signatures = new ArrayList<>();
    long startNs = System.nanoTime();
    while (signatures.size() < MIN_TRANSFERS
        || (submitter.service().history().counts().of(HistoryListener.Step.DROPPED) == 0
            && System.nanoTime() - startNs < TIMEOUT_NS)) {
      var confirmedBlockhash = rpc.latestBlockhash("confirmed");
      var processedBlockhash = rpc.latestBlockhash("processed");
      for (int i = 0; i < BATCH_SIZE; i++) {
        Transaction transfer =
            Transaction.sign(
                new MessageBuilder(payer.pubkey())
                    .add(SystemProgram.transfer(payer.pubkey(), payer.pubkey(), signatures.size()))
                    .buildLegacy(
                        (i % 2 == 0 ? confirmedBlockhash : processedBlockhash).blockhash()),
                List.of(payer));
        signatures.add(transfer.signatures().getFirst());
        // The last valid slot passed to submit assumes a blockhash lifetime of 150 slots.
        assertEquals(
            Submission.ACCEPTED,
            submitter
                .service()
                .submit(
                    SendRequest.of(
                        signatures.getLast(),
                        transfer.toByteArray(),
                        confirmedBlockhash.slot() + 150)));
      }
      LockSupport.parkNanos(BATCH_INTERVAL_NS);
    }
    return signatures;
  }

  /// Asserts that each transfer either landed (stage `SEEN`) in exactly one block of `chain`, at
  /// the recorded slot, or has ended and is in no block of `chain`. Also asserts that at least one
  /// transfer was in a dead fork.
  ///
  /// @param stories the delivery history of each transfer; `dropped()` lists the slots of the dead
  ///   forks that included the transfer
  private static void assertOutcomes(List<TransactionStory> stories, List<SeenBlock> chain) {
    int deadForkTransferCount = 0;
    for (int i = 0; i < stories.size(); i++) {
      TransactionStory story = stories.get(i);
      List<Long> containingSlots =
          chain.stream()
              .filter(block -> block.transactions().contains(story.signature()))
              .map(SeenBlock::slot)
              .toList();
      if (story.stage() == Stage.SEEN) {
        assertEquals(
            List.of(story.inclusion().orElseThrow().slot()), containingSlots, story.toString());
      } else {
        // A dead fork's blockhash is never valid at confirmed commitment.
        boolean isUnprovable = i % 2 == 1 && story.reason().contains("not know its blockhash");
        assertEquals(isUnprovable ? Stage.ENDED : Stage.EXPIRED, story.stage(), story.toString());
        assertTrue(
            isUnprovable || story.reason().contains("its blockhash expired"), story.reason());
        assertEquals(List.of(), containingSlots, story.toString());
      }
      deadForkTransferCount += story.dropped().isEmpty() ? 0 : 1;
    }
    assertTrue(deadForkTransferCount > 0, "at least one transfer must have been in a dead fork");
  }
}
