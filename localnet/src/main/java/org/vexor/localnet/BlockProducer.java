package org.vexor.localnet;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.vexor.localnet.bank.Banks;
import org.vexor.localnet.chain.LeaderPools;
import org.vexor.localnet.chain.RecentBlocks;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.entry.Entry;
import org.vexor.solana.entry.EntryBatches;
import org.vexor.solana.entry.EntryChain;
import org.vexor.solana.transaction.Transaction;
import org.vexor.turbine.shredder.Shredder;

/// Produces a chain of Tower-era blocks: it records transactions into entries between ticks, and
/// shreds them with the slot leader's key. Not thread-safe.
///
/// Each block is produced in [#BATCHES] entry batches, so that it can be broadcast during its slot.
final class BlockProducer {
  /// Entry batches per block. Each fills at least one FEC set of 64 shreds, and a burst stays well
  /// below the roughly 180 shreds that a default socket buffer holds.
  static final int BATCHES = 8;

  /// Ticks per slot, as on the public clusters.
  static final int TICKS = 64;

  private static final int TICKS_PER_BATCH = TICKS / BATCHES;

  private final TransactionSource supply;
  private final LeaderPools leaderPools;
  private final Optional<Banks> banks;
  private final RecentBlocks recent;

  private final List<Shredder> shredders;
  private final EntryChain chain;

  private BlockContent content = new BlockContent(0, Optional.empty());
  private long parentSlot;
  private byte[] parentRoot;
  private Hash recentBlockhash;
  private long slot;
  private int leader;
  private int ticks;
  private int shreds;

  /// @param leaderPools the clients' transactions
  /// @param banks the account state; empty if transactions are not executed
  /// @param recent receives each completed block
  BlockProducer(
      Cluster cluster,
      LocalnetOptions options,
      LeaderPools leaderPools,
      Optional<Banks> banks,
      RecentBlocks recent) {
    this.leaderPools = leaderPools;
    this.banks = banks;
    this.recent = recent;

    supply = new TransactionSource(cluster, options, leaderPools);
    shredders =
        cluster.members().stream()
            .map(
                member ->
                    new Shredder(
                        new Ed25519Signer(member.identity())::sign, cluster.shredVersion()))
            .toList();
    chain = new EntryChain(cluster.genesis());
    recentBlockhash = cluster.genesis();
    parentRoot = cluster.genesis().bytes();
  }

  /// Starts the block of a slot, with the last finished block as its parent.
  void begin(long newSlot, int newLeader) {
    slot = newSlot;
    leader = newLeader;
    ticks = 0;
    shreds = 0;
    content = new BlockContent(slot, banks.map(all -> all.at(parentSlot)));
    shredders.get(leader).startSlot(slot, parentSlot, parentRoot);
  }

  /// Returns the parent slot of the current block.
  long parentSlot() {
    return parentSlot;
  }

  /// Produces and shreds the next entry batch. The last one ends the slot.
  void nextBatch(Consumer<byte[]> output) {
    List<Transaction> due = supply.next(leader, BATCHES, recentBlockhash, content);
    List<Entry> batch = new ArrayList<>();
    int taken = 0;
    for (int i = 1; i <= TICKS_PER_BATCH; i++) {
      int until = due.size() * i / TICKS_PER_BATCH;
      long used = 0;
      if (until > taken) {
        used = LocalnetOptions.HASHES_PER_TICK / 2;
        batch.add(chain.record(used, due.subList(taken, until)));
        taken = until;
      }
      batch.add(chain.tick(LocalnetOptions.HASHES_PER_TICK - used));
    }
    ticks += TICKS_PER_BATCH;
    content.addEntries(batch.size());
    byte[] bytes = EntryBatches.serialize(batch);
    shredders
        .get(leader)
        .shred(
            bytes,
            0,
            bytes.length,
            ticks,
            ticks == TICKS,
            (shred, offset, length) -> {
              shreds++;
              output.accept(Arrays.copyOfRange(shred, offset, offset + length));
            });
  }

  /// Completes the block, and returns the summary against which receivers are checked.
  ProducedBlock finish() {
    recentBlockhash = chain.current();
    recent.add(slot, parentSlot, recentBlockhash);
    leaderPools.made();
    banks.ifPresent(all -> all.add(slot, content.bank().orElseThrow()));

    parentSlot = slot;
    parentRoot = shredders.get(leader).lastRoot();
    return content.summarize(shreds, recentBlockhash);
  }
}
