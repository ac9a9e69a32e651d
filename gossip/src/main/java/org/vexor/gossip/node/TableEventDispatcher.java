package org.vexor.gossip.node;

import java.util.function.Consumer;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.CrdsData;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.table.CrdsEntry;
import org.vexor.gossip.table.InsertOutcome;
import org.vexor.gossip.table.TableListener;

/// Dispatches table changes to the [GossipListener] by value type, and queues new values for push.
final class TableEventDispatcher implements TableListener {
  private GossipListener listener;
  private final DuplicateProofAssembler proofs = new DuplicateProofAssembler();
  private Consumer<CrdsEntry> pushQueue = entry -> {};
  private Runnable countRemoval = () -> {};

  TableEventDispatcher(GossipListener listener) {
    this.listener = listener;
  }

  void removeListener() {
    listener = GossipListener.NONE;
  }

  /// Sets the push queue and the counters. They are not constructor arguments because the push
  /// queue is created after the table, which needs this listener.
  void connect(Consumer<CrdsEntry> pushConsumer, GossipCounters counters) {
    pushQueue = pushConsumer;
    countRemoval = () -> counters.count(GossipCount.VALUES_REMOVED);
  }

  @Override
  public void inserted(CrdsEntry entry) {
    if (entry.value().data().kind().isRelayed()) {
      pushQueue.accept(entry);
    }
    switch (entry.value().data()) {
      case ContactInfo info -> listener.contact(info);
      case CrdsData.Vote vote -> listener.vote(vote);
      case CrdsData.EpochSlots slots -> listener.epochSlots(slots);
      case CrdsData.LowestSlot slot -> listener.lowestSlot(slot);
      case CrdsData.SnapshotHashes hashes -> listener.snapshotHashes(hashes);
      case CrdsData.DuplicateShred chunk -> proofs.add(chunk).ifPresent(listener::duplicateShreds);
      case CrdsData.RestartLastVotedForkSlots restart -> {}
      case CrdsData.RestartHeaviestFork restart -> {}
      case CrdsData.Removed removed -> {}
    }
  }

  @Override
  public void removed(CrdsValue value) {
    countRemoval.run();
    if (value.data() instanceof ContactInfo info) {
      listener.contactLost(info.owner());
    }
  }

  /// Called for a value that the table did not store. Notifies the listener if the value shows that
  /// another instance is running with this node's identity.
  void onRejected(CrdsValue value, InsertOutcome outcome) {
    if (outcome == InsertOutcome.DUPLICATE_INSTANCE && value.data() instanceof ContactInfo other) {
      listener.duplicateInstance(other);
    }
  }
}
