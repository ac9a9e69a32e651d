package org.vexor.serve.dashboard;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.NodeListener;
import org.vexor.serve.metrics.ChainPosition;
import org.vexor.serve.stream.StreamService;
import org.vexor.turbine.block.BlockSummary;

/// Builds the JSON of the dashboard topic `chain`: a node's identity, cluster, epoch, finality lag
/// and own delay, and its counts of transactions, repair responses and subscribers. It listens to
/// the node's blocks to count the transactions.
public final class ChainJson implements NodeListener {
  private final String cluster;
  private final AtomicLong transactionCount = new AtomicLong();

  /// Creates a builder whose transaction count starts at zero.
  ///
  /// @param cluster the cluster's name; may be empty
  public ChainJson(String cluster) {
    this.cluster = cluster;
  }

  @Override
  public void finished(BlockSummary block) {
    transactionCount.addAndGet(block.content().liveTransactions());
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
            .put("transactions", transactionCount.get());
    new ChainPosition(node).finalityLag().ifPresent(lag -> json.put("lag", lag));
    node.epochs()
        .ifPresent(
            epochSource -> {
              long slot = Math.max(epochSource.latestPoll().slot(), node.receiver().newestSlot());
              long epoch = epochSource.epochs().epoch(slot);
              json.put("epoch", epoch)
                  .put(
                      "epochPercent",
                      100
                          * epochSource.epochs().slotIndex(slot)
                          / epochSource.epochs().slots(epoch));
            });
    node.repairClient().ifPresent(client -> json.put("repair", client.shredsReceived()));
    node.service(StreamService.class)
        .flatMap(StreamService::subscriberCount)
        .ifPresent(count -> json.put("subscribers", count));
    node.service(StreamService.class)
        .flatMap(StreamService::recentDelay)
        .ifPresent(delay -> json.put("delayP50Us", delay.p50Us()).put("delayP99Us", delay.p99Us()));
    return json;
  }
}
