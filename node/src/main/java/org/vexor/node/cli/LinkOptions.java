package org.vexor.node.cli;

import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.vexor.gossip.bootstrap.Bootstrap;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.cluster.JoinPlan;
import org.vexor.serve.landing.ClusterLink;
import org.vexor.solana.crypto.Keypair;
import picocli.CommandLine.Option;

/// How a command that sends to leaders takes part in the cluster itself, besides asking a node.
final class LinkOptions {
  private static final int ECHO_TIMEOUT_MS = 3_000;

  @Option(
      names = "--entrypoint",
      paramLabel = "HOST:PORT",
      description =
          "Gossip entrypoint; leader addresses from gossip take precedence over those from --rpc; repeatable")
  private List<String> entrypoints = List.of();

  @Option(
      names = "--gossip-bind",
      paramLabel = "ADDR:PORT",
      description = "UDP address for gossip, which peers must reach (default: any free port)")
  private @Nullable String gossipBind;

  @Option(
      names = "--tvu-bind",
      paramLabel = "ADDR:PORT",
      description =
          "UDP address for shreds, to confirm transactions from turbine; requires --entrypoint. Public clusters serve one node per IP address")
  private @Nullable String tvuBind;

  /// Whether there is a cluster to join.
  boolean isGiven() {
    return !entrypoints.isEmpty();
  }

  /// Where to send from and to bind what is not named: loopback to a cluster on this machine.
  Endpoint local() throws UserException {
    Endpoint first = GossipNodeOptions.entrypoints(entrypoints).getFirst();
    InetSocketAddress address = first.toSocketAddress();
    return address.getAddress().isLoopbackAddress() ? Endpoint.loopback(0) : first.anyLocal();
  }

  /// The way in where there is no node to ask: blocks are received on any port if on none that is
  /// named, as nobody else tells what has landed.
  ClusterLink alone(Keypair identity, PrintWriter messages) throws UserException {
    if (tvuBind == null) {
      tvuBind = local().toString();
    }
    return link(identity, local(), messages).orElseThrow();
  }

  /// The way in, not opened yet; empty when none is wanted.
  ///
  /// @param identity under which gossip is joined
  /// @param local where to bind what is not named
  Optional<ClusterLink> link(Keypair identity, Endpoint local, PrintWriter messages)
      throws UserException {
    if (entrypoints.isEmpty()) {
      if (gossipBind != null || tvuBind != null) {
        throw new UserException("--gossip-bind and --tvu-bind need --entrypoint");
      }
      return Optional.empty();
    }
    Endpoint bind =
        gossipBind == null ? local : GossipNodeOptions.endpoint("--gossip-bind", gossipBind);
    Optional<Endpoint> tvu = Optional.empty();
    if (tvuBind != null) {
      tvu = Optional.of(GossipNodeOptions.endpoint("--tvu-bind", tvuBind));
    }
    List<Endpoint> asked = GossipNodeOptions.entrypoints(entrypoints);
    return switch (Bootstrap.learn(asked, OptionalInt.empty(), ECHO_TIMEOUT_MS)) {
      case Bootstrap.Outcome.Learned learned ->
          Optional.of(
              new ClusterLink(
                  new JoinPlan(
                      identity,
                      learned.shredVersion(),
                      bind,
                      learned.address().withPort(0),
                      asked,
                      Optional.empty()),
                  tvu,
                  messages));
      case Bootstrap.Outcome.Unanswered unanswered -> throw new UserException(unanswered.why());
      case Bootstrap.Outcome.Failed failed -> throw new UserException(failed.why());
    };
  }
}
