package org.vexor.serve.front;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.vexor.gossip.node.KnownContact;
import org.vexor.packet.Endpoint;
import org.vexor.serve.landing.BlockSightings;
import org.vexor.serve.landing.GossipContacts;
import org.vexor.solana.Signature;
import org.vexor.tpu.landing.ClusterFeed;
import org.vexor.tpu.leader.LeaderContacts;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.block.TransactionVisitor;

/// What a running node's own gossip and turbine tell its client. Blocks come on the thread that
/// receives them; the rest is for any thread.
public final class NodeFeed implements ClusterFeed, BlockListener {
  private final SeenBlocks seen = new SeenBlocks();
  private final BlockSightings sightings = new BlockSightings(this::complete);

  /// Of the block that is finished now. Only the thread that receives blocks looks at it.
  private long parent;

  private volatile Supplier<List<KnownContact>> known = List::of;
  private volatile Predicate<Endpoint> mayContact = _ -> false;
  private volatile LongSupplier newest = () -> -1;
  private volatile Optional<CompleteBlocks> blocks = Optional.empty();
  private volatile Consumer<BlockSummary> summaries = block -> {};
  private final GossipContacts contacts =
      new GossipContacts(() -> known.get(), address -> mayContact.test(address));

  /// To be shown every transaction of the node's blocks.
  public TransactionVisitor visitor() {
    return sightings;
  }

  /// Says what the node knows, once it does.
  ///
  /// @param nodes that gossip knows now
  /// @param allowed whether an advertised address may be used
  /// @param newestSlot of which a verified shred came
  public void connect(
      Supplier<List<KnownContact>> nodes, Predicate<Endpoint> allowed, LongSupplier newestSlot) {
    mayContact = allowed;
    known = nodes;
    newest = newestSlot;
  }

  /// Tells of each complete block, after its transactions can be found.
  void onBlock(Consumer<BlockSummary> listener) {
    summaries = listener;
  }

  /// What the blocks so far held.
  SeenBlocks seen() {
    return seen;
  }

  private void complete(long slot, List<Signature> signatures) {
    seen.add(slot, parent, signatures);
    blocks.ifPresent(to -> to.complete(slot, signatures));
  }

  @Override
  public void finished(BlockSummary block) {
    parent = block.parentSlot().orElse(block.slot() - 1);
    sightings.finished(block);
    summaries.accept(block);
  }

  @Override
  public void abandoned(BlockSummary partial, AbandonReason reason) {
    sightings.abandoned(partial, reason);
  }

  /// The node verifies shreds by leaders of its own.
  @Override
  public void start(SlotKeys leaders, CompleteBlocks to) {
    blocks = Optional.of(to);
  }

  @Override
  public LeaderContacts contacts() {
    return contacts;
  }

  @Override
  public boolean receivesBlocks() {
    return true;
  }

  @Override
  public long newestSlot() {
    return newest.getAsLong();
  }

  /// Nothing here is its own.
  @Override
  public void close() {
    blocks = Optional.empty();
    summaries = block -> {};
  }
}
