package org.vexor.localnet;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.vexor.localnet.bank.Banks;
import org.vexor.localnet.chain.LeaderPools;
import org.vexor.localnet.chain.RecentBlocks;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.entry.BlockComponent.Footer;
import org.vexor.solana.entry.BlockComponent.Header;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.solana.entry.Entry;
import org.vexor.solana.entry.EntryChain;
import org.vexor.solana.transaction.Transaction;
import org.vexor.turbine.shredder.BlockShredder;
import org.vexor.turbine.shredder.ShredOutput;

/// Builds and shreds Alpenglow blocks, one at a time: a header, entries, a footer and a single
/// tick. Not thread-safe.
final class BlockBuilder {
  /// The maximum number of transactions per entry, as in Agave.
  private static final int MAX_TRANSACTIONS_PER_ENTRY = 64;

  private final TransactionSource supply;
  private final LeaderPools leaderPools;
  private final Optional<Banks> banks;
  private final RecentBlocks recent;

  private final List<BlockShredder> shredders;
  private BlockContent content = new BlockContent(0, Optional.empty());
  private EntryChain chain = new EntryChain(Hash.ZERO);
  private Tip parent;
  private long slot;
  private int leader;
  private int shreds;

  /// A completed block.
  record Finished(Tip tip, ProducedBlock block) {}

  /// @param genesis the parent of the first block
  /// @param banks the account state; empty if transactions are not executed
  /// @param recent receives each completed block
  BlockBuilder(
      Cluster cluster,
      LocalnetOptions options,
      Tip genesis,
      LeaderPools leaderPools,
      Optional<Banks> banks,
      RecentBlocks recent) {
    this.leaderPools = leaderPools;
    this.banks = banks;
    this.recent = recent;

    parent = genesis;
    supply = new TransactionSource(cluster, options, leaderPools);
    shredders =
        cluster.members().stream()
            .map(
                member ->
                    new BlockShredder(
                        new Ed25519Signer(member.identity())::sign, cluster.shredVersion()))
            .toList();
  }

  /// Starts the block of a slot.
  void begin(long newSlot, int newLeader, Tip newParent, Consumer<byte[]> output) {
    slot = newSlot;
    leader = newLeader;
    parent = newParent;
    shreds = 0;
    leaderPools.begin(slot, parent.block().slot());
    content = new BlockContent(slot, banks.map(all -> all.at(parent.block().slot())));
    chain = new EntryChain(parent.blockhash());
    Header header = new Header(parent.block().slot(), parent.block().id());
    shredders.get(leader).begin(slot, header, parent.lastRoot().bytes(), shredsTo(output));
  }

  /// Appends the pending transactions as one batch of entries.
  ///
  /// @param batches the number of calls per block
  void addEntries(int batches, Consumer<byte[]> output) {
    List<Transaction> due = supply.next(leader, batches, parent.blockhash(), content);
    List<Entry> entries = new ArrayList<>();
    for (int from = 0; from < due.size(); from += MAX_TRANSACTIONS_PER_ENTRY) {
      entries.add(
          chain.record(
              1, due.subList(from, Math.min(due.size(), from + MAX_TRANSACTIONS_PER_ENTRY))));
    }
    if (!entries.isEmpty()) {
      content.addEntries(entries.size());
      shredders.get(leader).entries(entries, shredsTo(output));
    }
  }

  /// Switches the block to another parent, which discards its transactions so far.
  void updateParent(Tip newParent, Consumer<byte[]> output) {
    parent = newParent;
    leaderPools.begin(slot, parent.block().slot());
    content.restart(slot, banks.map(all -> all.at(parent.block().slot())));
    chain = new EntryChain(parent.blockhash());
    shredders
        .get(leader)
        .update(new UpdateParent(parent.block().slot(), parent.block().id()), shredsTo(output));
  }

  /// Ends the slot without completing the block.
  void abort(Consumer<byte[]> output) {
    shredders.get(leader).abort(shredsTo(output));
  }

  /// Completes the block with its footer and tick.
  Finished end(Footer footer, Consumer<byte[]> output) {
    content.addEntries(1);
    BlockShredder shredder = shredders.get(leader);
    Hash id = shredder.end(footer, chain.tick(1), shredsTo(output));
    Hash blockhash = chain.current();
    recent.add(slot, parent.block().slot(), blockhash);
    leaderPools.made();
    banks.ifPresent(all -> all.add(slot, content.bank().orElseThrow()));

    Tip tip =
        new Tip(
            new BlockRef(slot, id),
            blockhash,
            Hash.of(shredder.lastRoot()),
            footer.producerTimeNs(),
            new AtomicLong(1L << leader));
    return new Finished(tip, content.summarize(shreds, blockhash));
  }

  private ShredOutput shredsTo(Consumer<byte[]> output) {
    return (shred, offset, length) -> {
      shreds++;
      output.accept(Arrays.copyOfRange(shred, offset, offset + length));
    };
  }
}
