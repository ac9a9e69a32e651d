package org.vexor.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.vexor.runtime.sending.GossipContacts;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.tpu.landing.ClusterFeed.CompleteBlocks;
import org.vexor.tpu.leader.LeaderContacts;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.block.TransactionVisitor;

/// A node's gossip contacts and complete blocks, as a transaction sender needs them. Add it to the
/// node as a service. Thread-safe.
public final class NodeFeed implements Service {
  private volatile LeaderContacts contacts = _ -> Optional.empty();
  private volatile LongSupplier newestSlot = () -> -1;
  private volatile CompleteBlocks listener = (_, _, _, _) -> {};

  /// Collects the signatures of the block being decoded, on the thread that decodes it.
  private final class Collector implements TransactionVisitor, BlockListener {
    private List<Signature> signatures = new ArrayList<>();

    @Override
    public void transaction(TransactionView transaction) {
      signatures.add(Signature.of(transaction.bytes(), transaction.signatureOffset(0)));
    }

    @Override
    public void finished(BlockSummary block) {
      List<Signature> all = signatures;
      signatures = new ArrayList<>();
      // The transactions before an UpdateParent marker are not executed.
      int discarded = Math.max(0, all.size() - block.content().liveTransactions());
      listener.complete(
          block.slot(),
          block.parentSlot().orElse(block.slot() - 1),
          block.content().lastEntryHash(),
          all.subList(discarded, all.size()));
    }

    @Override
    public void abandoned(BlockSummary partial, AbandonReason reason) {
      signatures = new ArrayList<>();
    }
  }

  @Override
  public void prepare(NodeContext node) {
    var collector = new Collector();
    node.subscriptions().transactions(collector);
    node.subscriptions().decodedBlocks(collector);
  }

  @Override
  public void start(NodeContext node) {
    newestSlot = node.receiver()::newestSlot;
    node.membership()
        .ifPresent(
            gossip ->
                contacts = new GossipContacts(() -> gossip.node().contacts(), gossip::mayContact));
  }

  /// Sets the listener of complete blocks, which runs on one of the TVU's threads.
  public void onBlock(CompleteBlocks value) {
    listener = value;
  }

  public LeaderContacts contacts() {
    return identity -> contacts.contact(identity);
  }

  /// The highest slot of a verified shred; negative if there is none.
  public long newestSlot() {
    return newestSlot.getAsLong();
  }

  @Override
  public void close() {
    listener = (_, _, _, _) -> {};
  }
}
