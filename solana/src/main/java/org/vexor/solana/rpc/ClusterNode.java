package org.vexor.solana.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;
import org.vexor.solana.cluster.AddressSpace;

/// A node from `getClusterNodes`. An address that is absent or malformed is empty.
@API(status = API.Status.STABLE)
public record ClusterNode(
    Pubkey identity,
    Optional<InetSocketAddress> gossip,
    Optional<InetSocketAddress> tpuQuic,
    Optional<InetSocketAddress> tpuVote) {

  /// Parses a node, or returns empty if its public key is invalid.
  static Optional<ClusterNode> read(JsonNode node) {
    Pubkey identity;
    try {
      identity = Pubkey.fromBase58(node.path("pubkey").asText());
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
    return Optional.of(
        new ClusterNode(
            identity,
            address(node.path("gossip")),
            address(node.path("tpuQuic")),
            address(node.path("tpuVote"))));
  }

  /// Removes private addresses if the cluster is public, that is, if most gossip addresses are.
  static List<ClusterNode> withoutPrivateAddresses(List<ClusterNode> nodes) {
    long global = nodes.stream().filter(node -> global(node.gossip).isPresent()).count();
    return 2 * global <= nodes.size()
        ? List.copyOf(nodes)
        : nodes.stream()
            .map(
                node ->
                    new ClusterNode(
                        node.identity,
                        global(node.gossip),
                        global(node.tpuQuic),
                        global(node.tpuVote)))
            .toList();
  }

  private static Optional<InetSocketAddress> global(Optional<InetSocketAddress> socket) {
    return socket.filter(address -> AddressSpace.GLOBAL.contains(address.getAddress()));
  }

  private static Optional<InetSocketAddress> address(JsonNode node) {
    String text = node.asText("");
    int colon = text.lastIndexOf(':');
    if (colon < 1) {
      return Optional.empty();
    }
    String host = text.substring(0, colon).replace("[", "").replace("]", "");
    // Accept only literals, so that a response cannot trigger a DNS lookup.
    if (!host.matches("[0-9.]+|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*")) {
      return Optional.empty();
    }
    try {
      int port = Integer.parseInt(text.substring(colon + 1));
      return port < 1 || port > 0xffff
          ? Optional.empty()
          : Optional.of(new InetSocketAddress(InetAddress.getByName(host), port));
    } catch (NumberFormatException | UnknownHostException e) {
      return Optional.empty();
    }
  }
}
