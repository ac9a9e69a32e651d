package org.vexor.serve.rpc.proxy;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.KnownContact;
import org.vexor.packet.Endpoint;
import org.vexor.serve.rpc.RpcNode;
import org.vexor.solana.Pubkey;

/// Supplies the result of `getClusterNodes`: this node first, then its gossip peers. Thread-safe.
///
/// @param identity this node's identity
/// @param own this node's advertised addresses
/// @param version this program's version
/// @param shredVersion the cluster's shred version
/// @param contacts supplies the current gossip contacts
public record GossipNodes(
    Pubkey identity,
    Map<SocketKey, Endpoint> own,
    String version,
    int shredVersion,
    Supplier<List<KnownContact>> contacts)
    implements Supplier<List<RpcNode>> {
  public GossipNodes {
    own = Map.copyOf(own);
  }

  @Override
  public List<RpcNode> get() {
    List<RpcNode> nodes = new ArrayList<>();
    nodes.add(
        new RpcNode(
            identity,
            ownAddress(SocketKey.GOSSIP),
            ownAddress(SocketKey.TVU),
            Optional.empty(),
            Optional.empty(),
            ownAddress(SocketKey.RPC),
            Optional.of(version),
            shredVersion));
    for (KnownContact contact : contacts.get()) {
      ContactInfo info = contact.info();
      if (!info.owner().equals(identity)) {
        nodes.add(
            new RpcNode(
                info.owner(),
                addressOf(info, SocketKey.GOSSIP),
                addressOf(info, SocketKey.TVU),
                addressOf(info, SocketKey.TPU_QUIC),
                addressOf(info, SocketKey.TPU_VOTE),
                addressOf(info, SocketKey.RPC),
                Optional.of(info.version().number()),
                info.shredVersion(),
                addressOf(info, SocketKey.TPU_FORWARDS_QUIC),
                addressOf(info, SocketKey.SERVE_REPAIR),
                addressOf(info, SocketKey.RPC_PUBSUB),
                Optional.of(info.version().clientId()),
                OptionalLong.of(Integer.toUnsignedLong(info.version().featureSet()))));
      }
    }
    return nodes;
  }

  private Optional<InetSocketAddress> ownAddress(SocketKey key) {
    return Optional.ofNullable(own.get(key)).map(Endpoint::toSocketAddress);
  }

  private static Optional<InetSocketAddress> addressOf(ContactInfo info, SocketKey key) {
    return info.socket(key).map(Endpoint::toSocketAddress);
  }
}
