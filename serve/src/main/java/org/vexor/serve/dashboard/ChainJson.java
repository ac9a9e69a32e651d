package org.vexor.serve.dashboard;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.NodeListener;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.serve.metrics.ChainPosition;
import org.vexor.turbine.block.BlockSummary;

/// Builds the JSON of the dashboard topic `chain`: a node's identity, cluster, epoch and finality
/// lag, and its counts of transactions, repair responses and subscribers. It listens to the node's
/// blocks to count the transactions.
public final class ChainJson implements NodeListener {
  private final String cluster;
  private final AtomicLong transactions = new AtomicLong();

  /// Creates a builder whose transaction count starts at zero.
  ///
  /// @param cluster the cluster's name; may be empty
  public ChainJson(String cluster) {
    this.cluster = cluster;
  }

  @Override
  public void finished(BlockSummary block) {
    transactions.addAndGet(block.content().liveTransactions());
  }

  /// Returns the topic's current value.
  ///
  /// @param node the node on which this listener is registered
  public ObjectNode of(NodeContext node) {
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("identity", node.identity().publicKey().toString())
            .put("cluster", cluster)
            .put("shredVersion", node.shredVersion())
            .put("transactions", transactions.get());
    new ChainPosition(node).finalityLag().ifPresent(lag -> json.put("lag", lag));
    node.epochs()
        .ifPresent(
            rpc -> {
              long slot = Math.max(rpc.known().slot(), node.receiver().newestSlot());
              long epoch = rpc.epochs().epoch(slot);
              json.put("epoch", epoch)
                  .put(
                      "epochPercent",
                      100 * rpc.epochs().slotIndex(slot) / rpc.epochs().slots(epoch));
            });
    for (ComponentStatus row : node.status()) {
      if (row.component().equals("repair")) {
        json.put("repair", row.figures().getOrDefault("answered", 0).longValue());
      } else if (row.component().equals("streams")) {
        json.put("subscribers", row.figures().getOrDefault("subscribers", 0).longValue());
      }
    }
    return json;
  }
}
