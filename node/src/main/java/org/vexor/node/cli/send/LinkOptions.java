package org.vexor.node.cli.send;

import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.vexor.gossip.bootstrap.Bootstrap;
import org.vexor.node.cli.options.GossipNodeOptions;
import org.vexor.node.sending.ClusterLink;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.cluster.JoinPlan;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.crypto.Keypair;
import picocli.CommandLine.Option;

/// The options of the cluster link, for commands that send transactions. A cluster link joins
/// gossip and, if it has a TVU address (the UDP address on which shreds arrive), also receives
/// blocks from turbine.
final class LinkOptions {
  /// The timeout of the IP echo request, which asks an entrypoint for the shred version and this
  /// host's public address.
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
  private @Nullable String gossipBindAddress;

  @Option(
      names = "--tvu-bind",
      paramLabel = "ADDR:PORT",
      description =
          "UDP address for shreds, to confirm transactions from blocks; requires --cluster or --entrypoint. Public clusters send shreds to only one node per IP address")
  private @Nullable String tvuBindAddress;

  /// Whether gossip entrypoints are configured.
  boolean hasEntrypoints() {
    return !entrypoints.isEmpty();
  }

  /// Sets the entrypoints, as `--entrypoint` does.
  void setEntrypoints(List<String> hostPorts) {
    entrypoints = hostPorts;
  }

  /// Whether `--gossip-bind` or `--tvu-bind` is set.
  boolean hasBindAddress() {
    return gossipBindAddress != null || tvuBindAddress != null;
  }

  /// Returns the default bind address: loopback if the first entrypoint is on loopback, otherwise
  /// the wildcard address.
  Endpoint defaultBindAddress() throws ConfigException {
    Endpoint firstEntrypoint = GossipNodeOptions.resolveEntrypoints(entrypoints).getFirst();
    InetSocketAddress address = firstEntrypoint.toSocketAddress();
    return address.getAddress().isLoopbackAddress()
        ? Endpoint.loopback(0)
        : firstEntrypoint.anyLocal();
  }

  /// Creates a cluster link for use without an RPC node. Transactions can then be confirmed only
  /// from received blocks, so `--tvu-bind` is set to [#defaultBindAddress] if it is absent.
  ClusterLink createLinkWithoutRpc(PrintWriter messages) throws ConfigException {
    if (tvuBindAddress == null) {
      tvuBindAddress = defaultBindAddress().toString();
    }
    return createLink(messages).orElseThrow();
  }

  /// Creates a cluster link that is not yet started, after querying the entrypoints for the shred
  /// version and this host's public address. Returns empty if `--entrypoint` is not set.
  ///
  /// The link has a temporary identity, because a node exits when another process joins gossip with
  /// its key. Agave pushes gossip votes from any origin, so votes need no other identity either.
  Optional<ClusterLink> createLink(PrintWriter messages) throws ConfigException {
    if (entrypoints.isEmpty()) {
      if (hasBindAddress()) {
        throw new ConfigException("--gossip-bind and --tvu-bind need --entrypoint");
      }
      return Optional.empty();
    }
    Optional<Endpoint> tvuAddress = Optional.empty();
    if (tvuBindAddress != null) {
      tvuAddress = Optional.of(GossipNodeOptions.endpoint("--tvu-bind", tvuBindAddress));
    }
    // As in a node, gossip shares the TVU's IP address, so that both have one public address.
    Endpoint gossipAddress =
        gossipBindAddress == null
            ? tvuAddress
                .filter(tvu -> !tvu.isAnyLocal())
                .map(tvu -> tvu.withPort(0))
                .orElse(defaultBindAddress())
            : GossipNodeOptions.endpoint("--gossip-bind", gossipBindAddress);
    List<Endpoint> entrypointAddresses = GossipNodeOptions.resolveEntrypoints(entrypoints);
    // The empty argument of `discover` accepts any shred version. The empty argument of
    // `JoinPlan` means that the known peers are not saved to a file.
    return switch (Bootstrap.discover(
        entrypointAddresses, gossipAddress, OptionalInt.empty(), ECHO_TIMEOUT_MS)) {
      case Bootstrap.Outcome.Learned learned ->
          Optional.of(
              new ClusterLink(
                  new JoinPlan(
                      Keypair.generate(),
                      learned.shredVersion(),
                      gossipAddress,
                      learned.address().withPort(0),
                      entrypointAddresses,
                      Optional.empty()),
                  tvuAddress,
                  messages));
      case Bootstrap.Outcome.Failed failed -> throw new ConfigException(failed.reason());
    };
  }
}
