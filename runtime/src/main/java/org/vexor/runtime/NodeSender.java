package org.vexor.runtime;

import java.util.List;
import java.util.Optional;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.route.Egress;
import org.vexor.runtime.sending.RecentBlockhash;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Hash;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.LatestBlockhash;
import org.vexor.solana.rpc.RpcException;
import org.vexor.tpu.ClusterSender;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.landing.SendOptions;
import org.vexor.turbine.block.BlockSummary;

/// Offers a [SendingService] and a recent blockhash to the program that embeds a node. Thread-safe
/// once the node has started.
final class NodeSender implements JobService {
  private final SendingService sending;
  private final RecentBlockhash blockhash = new RecentBlockhash();
  private volatile Optional<ClusterSender> sender = Optional.empty();

  NodeSender(SendOptions options) {
    sending =
        new SendingService(
            new QuicTransport(() -> Egress.DIRECT, Optional.empty()),
            HistoryListener.NONE,
            options);
  }

  @Override
  public void prepare(NodeContext node) throws ConfigException {
    sending.prepare(node);
    node.subscriptions()
        .decodedBlocks(
            new NodeListener() {
              @Override
              public void finished(BlockSummary block) {
                Optional<Hash> hash = block.content().lastEntryHash();
                if (hash.isPresent()) {
                  long parentSlot = block.parentSlot().orElse(-1);
                  blockhash.onBlock(
                      block.slot(), parentSlot, hash.get(), node.receiver().newestSlot());
                }
              }
            });
  }

  @Override
  public void start(NodeContext node) throws ConfigException {
    sending.start(node);
    var rpc = new ClusterRpc(node.rpcClient().orElseThrow());
    sender = Optional.of(ClusterSender.of(rpc, sending.transactions()));
    try {
      LatestBlockhash latest = rpc.latestBlockhash();
      blockhash.offer(latest.slot(), latest.blockhash());
    } catch (RpcException e) {
      node.log().named("sending").warn("no blockhash until a block arrives: " + e.getMessage());
    }
  }

  ClusterSender sender() {
    if (sender.isEmpty()) {
      throw new IllegalStateException("not available before Service.start");
    }
    return sender.get();
  }

  Hash recentBlockhash(long newestSlot) {
    return blockhash.get(newestSlot);
  }

  @Override
  public Optional<Problem> problem() {
    return sending.problem();
  }

  @Override
  public List<ComponentStatus> status() {
    return sending.status();
  }

  @Override
  public void close() {
    sending.close();
  }
}
