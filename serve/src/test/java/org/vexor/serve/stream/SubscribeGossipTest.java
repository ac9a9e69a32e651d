package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.vexor.serve.stream.TestBlock.key;

import com.google.protobuf.ByteString;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.gossip.crds.ClientVersion;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.KnownContact;
import org.vexor.packet.Endpoint;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SubscribeGossipRequest;
import org.vexor.proto.SubscribeUpdateContactInfoNode;
import org.vexor.proto.SubscribeUpdateGossip;

/// Tests Yellowstone's `SubscribeGossip` call.
final class SubscribeGossipTest {
  /// The version 4.5.0-beta.3.
  private static final ClientVersion VERSION = new ClientVersion(4, 2 << 14 | 5, 3, -1, 6, 3);

  private static KnownContact contact(long node, long wallclockMs, int tpuPort) {
    var tpu = Endpoint.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), tpuPort));
    return new KnownContact(
        ContactInfo.of(key(node), wallclockMs, 8, 7, VERSION, Map.of(SocketKey.TPU_QUIC, tpu)),
        0,
        0);
  }

  private static StreamRig.Call<SubscribeUpdateGossip> subscribe(StreamRig rig) {
    return rig.call(
        rig.client,
        GeyserGrpc.getSubscribeGossipMethod(),
        SubscribeGossipRequest.getDefaultInstance());
  }

  private static SubscribeUpdateGossip next(StreamRig.Call<SubscribeUpdateGossip> call)
      throws InterruptedException {
    return call.until(each -> !each.hasPing()).getLast();
  }

  @Test
  void aSnapshotIsFollowedByNumberedChanges(@TempDir Path directory) throws Exception {
    try (var rig = new StreamRig(directory)) {
      rig.contacts = List.of(contact(1, 100, 9001), contact(2, 100, 9002), contact(3, 100, 9003));
      var call = subscribe(rig);
      SubscribeUpdateGossip snapshot = next(call);
      assertEquals(3, snapshot.getSnapshot().getNodesCount());

      // Node 1 only refreshes its wallclock, node 2 moves, and node 3 expires.
      rig.contacts = List.of(contact(1, 200, 9001), contact(2, 200, 9004));
      SubscribeUpdateGossip moved = next(call);
      SubscribeUpdateGossip removed = next(call);
      assertEquals(
          SubscribeUpdateContactInfoNode.newBuilder()
              .setPubkey(ByteString.copyFrom(key(2).bytes()))
              .setWallclock(200)
              .setOutset(8)
              .setShredVersion(7)
              .setVersionMajor(4)
              .setVersionMinor(5)
              .setVersionCommit(-1)
              .setVersionFeatureSet(6)
              .setVersionClientId(3)
              .setTpuQuic("127.0.0.1:9004")
              .build(),
          moved.getNode());
      assertEquals(ByteString.copyFrom(key(3).bytes()), removed.getRemoved().getPubkey());
      assertEquals(snapshot.getSeq() + 1, moved.getSeq());
      assertEquals(snapshot.getSeq() + 2, removed.getSeq());

      SubscribeUpdateGossip later = next(subscribe(rig));
      assertEquals(removed.getSeq(), later.getSeq());
      assertEquals(2, later.getSnapshot().getNodesCount());
    }
  }
}
