package org.vexor.serve.rpc.proxy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.JobService;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.SendingService;
import org.vexor.runtime.cluster.Membership;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.NodeLog;
import org.vexor.runtime.status.Row;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.serve.http.Refusals;
import org.vexor.serve.rpc.RpcServer;
import org.vexor.serve.rpc.Subscribers;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.leader.LeaderFilter;

/// Serves JSON-RPC from a running node. Transactions are sent through a [SendingService], and
/// requests that the node cannot serve itself are forwarded to the upstream RPC node.
public final class RpcProxyService implements JobService {
  private static final long PROBE_PARK_NS = 200_000_000;

  /// Below the 10 s after which Docker kills a container.
  public static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(8);

  /// Without a request for this long, a load balancer has stopped sending any.
  private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(1);

  private static final long DRAIN_PARK_NS = TimeUnit.MILLISECONDS.toNanos(20);

  private final InetSocketAddress address;
  private final String version;
  private final SendingService sending;
  private final boolean restrictsLeaders;
  private volatile Optional<ProxySubscriptions> subscriptions = Optional.empty();
  private volatile Optional<RpcServer> server = Optional.empty();
  private volatile Supplier<Optional<Problem>> upstreamProblem = Optional::empty;

  /// Creates a service that sends transactions over QUIC.
  ///
  /// @param address the address to listen on
  /// @param version this program's version
  /// @param routes supplies the network routes to the leaders
  /// @param filter restricts the leaders; if present, no transaction is forwarded to the upstream
  ///   node for sending
  /// @param tpuIdentity the keypair file for the connections to the leaders; empty for the node's
  ///   identity
  public RpcProxyService(
      InetSocketAddress address,
      String version,
      SendingService.Routes routes,
      Optional<? extends LeaderFilter> filter,
      Optional<Path> tpuIdentity,
      HistoryListener listener) {
    this.address = address;
    this.version = version;
    this.sending =
        SendingService.overQuic(
            routes, filter.isPresent() ? filter.get() : LeaderFilter.ALL, tpuIdentity, listener);
    this.restrictsLeaders = filter.isPresent();
  }

  @Override
  public void prepare(NodeContext node) throws ConfigException {
    sending.prepare(node);
  }

  @Override
  public void start(NodeContext node) throws ConfigException {
    sending.start(node);
    Membership gossip = node.membership().orElseThrow();
    var nodes =
        new GossipNodes(
            node.identity().publicKey(),
            gossip.sockets(),
            version,
            node.shredVersion(),
            () -> gossip.node().contacts());
    var methods =
        new ProxyMethods(
            new RunningNode(node, sending, nodes, restrictsLeaders),
            node.rpcClient().orElseThrow(),
            node.environment()::nanoTime);
    upstreamProblem = methods::problem;
    var proxySubscriptions = new ProxySubscriptions(node, sending);
    subscriptions = Optional.of(proxySubscriptions);
    sending.onBlock((slot, _, signatures) -> proxySubscriptions.onBlock(slot, signatures));
    RpcServer rpcServer;
    try {
      rpcServer = RpcServer.start(methods, proxySubscriptions, address);
    } catch (IOException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
    server = Optional.of(rpcServer);
    proxySubscriptions.workers().forEach(node.supervisor()::add);
    node.supervisor()
        .add(
            Worker.parking(
                    Worker.agent(
                        "rpc-probe",
                        () -> {
                          methods.probe();
                          return 0;
                        }),
                    () -> LockSupport.parkNanos(PROBE_PARK_NS))
                .with(Worker.Policy.BLOCKING));
    node.supervisor().watch("rpc", rpcServer.executor());
    Endpoint endpoint = Endpoint.of(rpcServer.address());
    node.log()
        .named("rpc")
        .info(
            "  JSON-RPC      http://%s, subscriptions ws://%s"
                .formatted(
                    endpoint,
                    endpoint.withPort(endpoint.port() + (address.getPort() == 0 ? 0 : 1))));
  }

  /// The history of sent transactions; empty until the service has started.
  public Optional<TransactionHistory> transactions() {
    return server.map(_ -> sending.transactions().history());
  }

  /// The counters of refused requests; empty until the service has started.
  public Optional<Refusals> refusals() {
    return server.map(RpcServer::refusals);
  }

  /// The bound address; empty until the service has started.
  Optional<InetSocketAddress> address() {
    return server.map(RpcServer::address);
  }

  @Override
  public List<ComponentStatus> status() {
    Optional<ComponentStatus> row =
        server.flatMap(_ -> subscriptions).map(ProxySubscriptions::status);
    return Stream.of(
            sending.status(),
            Row.ifPresent("preflight", upstreamProblem.get()), // also covers blockhashes
            Row.ifPresent("RPC connections", refusals().flatMap(Refusals::problem)),
            row.stream().toList())
        .flatMap(List::stream)
        .toList();
  }

  /// Why the JSON-RPC port does not serve its clients; empty if it does.
  public Optional<Problem> rpcProblem() {
    return sending.problem().or(upstreamProblem);
  }

  /// Why the clients of the WebSocket port get no notifications; empty if they do.
  public Optional<Problem> webSocketProblem() {
    return subscriptions.flatMap(ProxySubscriptions::problem);
  }

  @Override
  public Optional<Problem> problem() {
    return rpcProblem().or(this::webSocketProblem);
  }

  /// Keeps serving until requests have ceased, the accepted and awaited transactions are confirmed,
  /// and the WebSockets have closed, for at most [#DRAIN_TIMEOUT]. The node must have started, and
  /// must still be running.
  public void drain(NodeLog log) {
    long startNs = System.nanoTime();
    RpcServer running = server.orElseThrow();
    Subscribers subscribers = subscriptions.orElseThrow().subscribers();
    while (running.idleNs() < QUIET_NS
        || sending.transactions().unconfirmedCount() > 0
        || subscribers.awaitsSignatures()
        || !subscribers.closeClients()) {
      subscribers.drain();
      if (System.nanoTime() - startNs >= DRAIN_TIMEOUT.toNanos()) {
        log.warn(
            "stopping after %d s with %d unconfirmed transactions%s"
                .formatted(
                    DRAIN_TIMEOUT.toSeconds(),
                    sending.transactions().unconfirmedCount(),
                    running.idleNs() < QUIET_NS || subscribers.awaitsSignatures()
                        ? ", while clients still send requests or await confirmations"
                        : ""));
        return;
      }
      LockSupport.parkNanos(DRAIN_PARK_NS);
    }
  }

  @Override
  public void close() {
    server.ifPresent(RpcServer::close);
    subscriptions.ifPresent(ProxySubscriptions::close);
    sending.close();
  }
}
