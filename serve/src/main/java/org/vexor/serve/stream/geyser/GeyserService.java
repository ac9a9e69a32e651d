package org.vexor.serve.stream.geyser;

import io.grpc.ServerServiceDefinition;
import java.util.Map;
import java.util.Optional;
import org.vexor.proto.GeyserGrpc;
import org.vexor.serve.stream.grpc.StreamingCalls;
import org.vexor.serve.stream.history.History;
import org.vexor.solana.rpc.ClusterRpc;

/// Implements Yellowstone's gRPC service `geyser.Geyser`: the streaming calls `Subscribe` and
/// `SubscribeDeshred`, and the unary methods.
public final class GeyserService {
  private final GeyserFeed geyser;
  private final DeshredFeed deshred;
  private final UnaryCalls unary;

  /// Creates the service.
  ///
  /// @param withMeta whether the transactions that `Subscribe` sends carry a placeholder `meta`
  ///   field
  public GeyserService(
      History history, FinalitySource finality, Optional<ClusterRpc> rpc, boolean withMeta) {
    // Feeds receive each event in the order of their creation, so the more latency-sensitive one is
    // created first.
    deshred = new DeshredFeed(history);
    geyser = new GeyserFeed(history, finality, withMeta);
    unary = new UnaryCalls(history, finality.isConfigured(), rpc);
  }

  /// Returns the gRPC service definition, whose streaming calls are managed by `calls`.
  public ServerServiceDefinition bind(StreamingCalls calls) {
    var service = calls.bind(unary.bindService(), GeyserGrpc.getSubscribeMethod(), geyser::open);
    return calls.bind(service, GeyserGrpc.getSubscribeDeshredMethod(), deshred::open);
  }

  /// Advances timeouts and retries. Call it every [Feed#TICK_MS] milliseconds on the stream thread.
  public void tick() {
    geyser.tick();
    deshred.tick();
  }

  /// The number of subscriptions. Thread-safe.
  public int subscribers() {
    return geyser.subscribers.size() + deshred.subscribers.size();
  }

  /// Adds this service's counters to `metrics`. Thread-safe.
  public void report(Map<String, Number> metrics) {
    metrics.put("out_of_range_calls", geyser.outOfRange.get());
    metrics.put(
        "deferred_transactions",
        geyser.router.deferredCount.get() + deshred.router.deferredCount.get());
    metrics.put(
        "unresolved_transactions",
        geyser.router.unresolvedCount.get() + deshred.router.unresolvedCount.get());
  }
}
