package org.vexor.serve.stream.geyser;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.vexor.gossip.crds.ClientVersion;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.KnownContact;
import org.vexor.proto.GossipTopology;
import org.vexor.proto.SubscribeGossipRequest;
import org.vexor.proto.SubscribeUpdateContactInfoNode;
import org.vexor.proto.SubscribeUpdateContactInfoRemoved;
import org.vexor.proto.SubscribeUpdateGossip;
import org.vexor.proto.SubscribeUpdatePing;
import org.vexor.serve.stream.grpc.Encoded;
import org.vexor.serve.stream.grpc.Outbox;
import org.vexor.serve.stream.grpc.Subscription;
import org.vexor.serve.stream.history.EventDispatcher;
import org.vexor.solana.Pubkey;

/// Serves Yellowstone's `SubscribeGossip` call: a snapshot of the contact infos in the gossip
/// table, and then each change. A contact info that differs only in its wallclock is not a change.
/// Confined to the stream thread.
final class GossipFeed {
  /// One second, the interval at which gossip publishes its contacts.
  private static final int POLL_TICKS = 1_000 / EventDispatcher.TICK_MS;

  /// The low bits of an advertised minor version; the others mark a pre-release.
  private static final int MINOR_MASK = 0x3fff;

  /// A contact info, with its wallclock set to 0, and the message that was last sent for it.
  private record Node(ContactInfo info, SubscribeUpdateContactInfoNode message) {}

  /// The outboxes of the calls that have received their snapshot.
  final Set<Outbox> subscribers = ConcurrentHashMap.newKeySet();

  private final Optional<Supplier<List<KnownContact>>> contacts;
  private Map<Pubkey, Node> nodes = Map.of();
  private long sequence;
  private long ticks;

  /// The snapshot at `sequence`, which calls share; null until a call needs it.
  private @Nullable Encoded snapshot;

  /// Creates the feed.
  ///
  /// @param contacts supplies the gossip table; empty if the node does not join gossip
  GossipFeed(Optional<Supplier<List<KnownContact>>> contacts) {
    this.contacts = contacts;
  }

  /// Creates the handler of a new call. Thread-safe.
  Subscription<SubscribeGossipRequest> open(Outbox outbox) {
    return new Subscription<>() {
      @Override
      public Runnable onRequest(SubscribeGossipRequest request) {
        Filters.failIfUnsupported(
            contacts.isEmpty(), "SubscribeGossip requires a node with --entrypoint");
        Filters.requireKnownFields(request);
        return () -> subscribe(outbox);
      }

      @Override
      public void ping() {
        outbox.send(Encoded.of(update().setPing(SubscribeUpdatePing.getDefaultInstance()).build()));
      }

      @Override
      public long lagSlots() {
        return 0;
      }

      @Override
      public Runnable closed() {
        return () -> subscribers.remove(outbox);
      }
    };
  }

  private void subscribe(Outbox outbox) {
    if (subscribers.isEmpty()) {
      poll();
    }
    if (snapshot == null) {
      var topology = GossipTopology.newBuilder();
      nodes.values().forEach(node -> topology.addNodes(node.message()));
      snapshot = Encoded.of(update().setSnapshot(topology).setSeq(sequence).build());
    }
    if (subscribers.add(outbox)) {
      outbox.send(snapshot);
    }
  }

  /// Sends the changes of the table once a second. Call it every [EventDispatcher#TICK_MS]
  /// milliseconds.
  void tick() {
    if (++ticks % POLL_TICKS == 0 && !subscribers.isEmpty()) {
      poll();
    }
  }

  private void poll() {
    Map<Pubkey, Node> current = new HashMap<>();
    for (KnownContact contact : contacts.orElseThrow().get()) {
      ContactInfo info = contact.info().at(0);
      Node node = nodes.get(info.owner());
      if (node == null || !node.info().equals(info)) {
        node = new Node(info, message(contact.info()));
        publish(update().setNode(node.message()));
      }
      current.put(info.owner(), node);
    }
    nodes.forEach(
        (identity, node) -> {
          if (!current.containsKey(identity)) {
            var removed = SubscribeUpdateContactInfoRemoved.newBuilder();
            publish(update().setRemoved(removed.setPubkey(node.message().getPubkey())));
          }
        });
    nodes = current;
    subscribers.forEach(Outbox::flush);
  }

  private void publish(SubscribeUpdateGossip.Builder change) {
    sequence++;
    snapshot = null;
    if (!subscribers.isEmpty()) {
      Encoded message = Encoded.of(change.setSeq(sequence).build());
      subscribers.forEach(outbox -> outbox.add(message));
    }
  }

  private static SubscribeUpdateGossip.Builder update() {
    return SubscribeUpdateGossip.newBuilder().setCreatedAt(Updates.now());
  }

  private static SubscribeUpdateContactInfoNode message(ContactInfo info) {
    ClientVersion version = info.version();
    // A pre-release advertises its number in place of the patch version, which is 0.
    boolean isPreRelease = version.minor() > MINOR_MASK;
    var node =
        SubscribeUpdateContactInfoNode.newBuilder()
            .setPubkey(ByteString.copyFrom(info.owner().bytes()))
            .setWallclock(info.wallclockMs())
            .setOutset(info.outsetUs())
            .setShredVersion(info.shredVersion())
            .setVersionMajor(version.major())
            .setVersionMinor(version.minor() & MINOR_MASK)
            .setVersionPatch(isPreRelease ? 0 : version.patch())
            .setVersionCommit(version.commit())
            .setVersionFeatureSet(version.featureSet())
            .setVersionClientId(version.client());
    Map<SocketKey, Consumer<String>> setters =
        Map.ofEntries(
            Map.entry(SocketKey.GOSSIP, node::setGossip),
            Map.entry(SocketKey.TPU_QUIC, node::setTpuQuic),
            Map.entry(SocketKey.TPU_FORWARDS_QUIC, node::setTpuForwardsQuic),
            Map.entry(SocketKey.TPU_VOTE, node::setTpuVoteUdp),
            Map.entry(SocketKey.TPU_VOTE_QUIC, node::setTpuVoteQuic),
            Map.entry(SocketKey.TVU, node::setTvuUdp),
            Map.entry(SocketKey.TVU_QUIC, node::setTvuQuic),
            Map.entry(SocketKey.SERVE_REPAIR, node::setServeRepairUdp),
            Map.entry(SocketKey.SERVE_REPAIR_QUIC, node::setServeRepairQuic),
            Map.entry(SocketKey.RPC, node::setRpc),
            Map.entry(SocketKey.RPC_PUBSUB, node::setRpcPubsub),
            Map.entry(SocketKey.ALPENGLOW, node::setAlpenglow));
    setters.forEach((key, setter) -> info.socket(key).map(Object::toString).ifPresent(setter));
    return node.build();
  }
}
