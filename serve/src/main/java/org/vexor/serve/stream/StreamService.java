package org.vexor.serve.stream;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.vexor.gossip.node.KnownContact;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.JobService;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.NodeHealth;
import org.vexor.runtime.finality.RankSource;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.ledger.Ledger;
import org.vexor.runtime.ledger.StoredBlockVerifier;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.supervisor.NodeFailure;
import org.vexor.runtime.table.LookupTableResolver;
import org.vexor.serve.stream.access.SubscriberInfo;
import org.vexor.serve.stream.geyser.FinalitySource;
import org.vexor.serve.stream.grpc.DeliveryDelays;
import org.vexor.serve.stream.grpc.GrpcConfig;
import org.vexor.serve.stream.history.GapLog;
import org.vexor.solana.rpc.ClusterRpc;

/// Streams a node's entries and finality over gRPC, server-sent events and NATS.
public final class StreamService implements JobService {
  private final StreamConfig config;
  private volatile Optional<Streams> streams = Optional.empty();

  /// Whether the node's parts are available. Clients can connect before that.
  private volatile boolean isStarted;

  public StreamService(StreamConfig config) {
    this.config = config;
  }

  @Override
  public void prepare(NodeContext node) throws ConfigException {
    Streams newStreams = open(node);
    streams = Optional.of(newStreams);
    newStreams.outputs.subscribe(node.subscriptions());
    node.supervisor().watch("streams", newStreams::execute);
    node.supervisor()
        .everySecond(
            () -> newStreams.setReady(node.health().check(NodeHealth.Scope.CHAIN).isEmpty()));
    String scheme = config.grpc().flatMap(GrpcConfig::tls).isPresent() ? "https" : "http";
    newStreams
        .sseAddress()
        .map(Endpoint::of)
        .ifPresent(
            address ->
                node.log().named("streams").info("  events        http://" + address + "/entries"));
    newStreams
        .grpcAddress()
        .map(
            address ->
                address instanceof InetSocketAddress tcp
                    ? scheme + "://" + Endpoint.of(tcp)
                    : "unix:" + address)
        .ifPresent(url -> node.log().named("streams").info("  gRPC          " + url));
    if (config.tokens().isEmpty()
        && Stream.concat(newStreams.grpcAddress().stream(), newStreams.sseAddress().stream())
            .anyMatch(
                address ->
                    address instanceof InetSocketAddress tcp
                        && !tcp.getAddress().isLoopbackAddress())) {
      node.log()
          .named("streams")
          .warn("streams accept remote clients without authentication; set --stream-tokens");
    }
  }

  @Override
  public void start(NodeContext node) {
    isStarted = true;
  }

  private Streams open(NodeContext node) throws ConfigException {
    try {
      return new Streams(
          config,
          inputs(node, config.lookupTableBytes(), () -> isStarted),
          node.shredVersion(),
          e -> node.supervisor().fail(new NodeFailure("streams failed: " + e, e)));
    } catch (IOException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  private static Predicate<List<byte[]>> storedBlockCheck(NodeContext node) {
    return node.ledger().isPresent() && node.leaders().isPresent()
        ? new StoredBlockVerifier(
            node.ledger().get(), node.leaders().get(), node.environment().verifier())
        : _ -> true;
  }

  /// Collects the parts of the node that the outputs read from, and creates the address lookup
  /// table cache.
  static Outputs.Inputs inputs(NodeContext node, long lookupTableBytes, BooleanSupplier isStarted) {
    Optional<ClusterRpc> rpc = node.rpcClient().map(ClusterRpc::new);
    return new Outputs.Inputs(
        node.ledger().map(Ledger::content),
        storedBlockCheck(node),
        rpc,
        new LookupTableResolver(
            rpc.map(client -> client::addressTablesAt),
            lookupTableBytes,
            node.environment()::nanoTime),
        new FinalitySource(
            node.config().verifiesFinality(),
            slot ->
                isStarted.getAsBoolean()
                    ? missingValidatorSet(node, slot).or(node::finalityFailure)
                    : Optional.empty()),
        () -> node.receiver().newestSlot(),
        node.config().joinsGossip() ? Optional.of(() -> contacts(node)) : Optional.empty());
  }

  /// The contacts in the gossip table; none until the node has joined.
  private static List<KnownContact> contacts(NodeContext node) {
    return node.membership().map(gossip -> gossip.node().contacts()).orElse(List.of());
  }

  /// Returns why the validator set that verifies a slot's finality certificates could not be
  /// obtained. Empty if the set is available, if fetching it has not failed, or if it is not needed
  /// yet: blocks before the first Alpenglow block have no certificates.
  private static Optional<String> missingValidatorSet(NodeContext node, long slot) {
    RankSource ranks = node.ranks();
    return ranks
        .failure()
        .filter(_ -> node.finality().metrics().newestSlot() >= 0 && ranks.apply(slot).isEmpty())
        .map(reason -> "it has no validator set: " + reason);
  }

  /// The bound gRPC address; empty before [#prepare] or if gRPC is disabled.
  public Optional<SocketAddress> grpcAddress() {
    return streams.flatMap(Streams::grpcAddress);
  }

  /// The current subscriptions over gRPC and server-sent events. Thread-safe.
  public List<SubscriberInfo> subscribers() {
    return streams.map(open -> open.outputs.access.subscribers()).orElse(List.of());
  }

  /// The number of open subscriptions; empty if the streams are not open. Thread-safe.
  public Optional<Integer> subscriberCount() {
    return streams.map(open -> open.outputs.subscriberCount());
  }

  /// The delays from shred to gRPC subscriber; empty if the streams are not open. Thread-safe.
  public Optional<DeliveryDelays.Counts> delays() {
    return streams.map(open -> open.outputs.delays().counts());
  }

  /// The percentiles of those delays; empty if there was no write recently. Thread-safe.
  public Optional<DeliveryDelays.Recent> recentDelay() {
    return streams.flatMap(open -> open.outputs.delays().recent());
  }

  /// The gaps that arose in streaming, with times of `System.nanoTime`. Thread-safe.
  public GapLog.Snapshot gaps() {
    return streams.map(open -> open.outputs.gaps()).orElse(GapLog.Snapshot.EMPTY);
  }

  @Override
  public List<ComponentStatus> status() {
    return streams.map(Streams::status).orElse(List.of());
  }

  /// Why subscribers do not get the blocks that the node has; empty if they do.
  public Optional<Problem> portProblem() {
    return streams.flatMap(Streams::portProblem);
  }

  @Override
  public Optional<Problem> problem() {
    return streams.flatMap(Streams::problem);
  }

  @Override
  public void close() {
    streams.ifPresent(Streams::close);
  }
}
