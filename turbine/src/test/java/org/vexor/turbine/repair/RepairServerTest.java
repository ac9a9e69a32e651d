package org.vexor.turbine.repair;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.shred.ShredView;

final class RepairServerTest {
  private static final Keypair LEADER = RepairNode.key(7);
  private static final Keypair REQUESTER = RepairNode.key(9);
  private static final int SLOTS = 14;
  private static final int NONCE = 0x01020304;

  private final long[] nowNs = {0};
  private final MemoryNetwork network = new MemoryNetwork(3, () -> nowNs[0]);
  private final PacketEngine engine = network.engine(EngineOptions.DEFAULT);
  private final List<byte[]> responses = new ArrayList<>();
  private final PacketPort port =
      engine.open(
          PortOptions.bind(Endpoint.parse("10.0.0.2:9010")),
          (from, datagram) -> responses.add(datagram.toByteArray()));
  private final Map<Long, List<byte[]>> blocks = RepairNode.blocks(LEADER, 100, SLOTS);
  private RepairNode node;

  /// How far the clock advances each time that the node reads it, until it has served a request.
  private long clockStepNs;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    node = new RepairNode(network, 1, directory, () -> nowNs[0] += clockStepNs);
    for (List<byte[]> shreds : blocks.values()) {
      node.store(shreds);
    }
  }

  @AfterEach
  void stop() throws IOException {
    node.close();
    engine.close();
  }

  private List<byte[]> send(byte[] packet) {
    responses.clear();
    port.send(MemorySegment.ofArray(packet), 0, packet.length, node.server.port().localEndpoint());
    for (int i = 0; i < 4; i++) {
      nowNs[0] += 1_000_000;
      engine.doWork();
      node.server.doWork();
      clockStepNs = node.server.requestsServed() > 0 ? 0 : clockStepNs;
    }
    return List.copyOf(responses);
  }

  /// Returns a signed request, built independently of the production encoder.
  ///
  /// @param tag 8 for a shred, 9 for the highest shred, 10 for an orphan's ancestors, 12 for a
  ///   block's parent, 13 for an FEC set's root, or 14 for a shred by block ID
  /// @param fields the bytes that follow the slot
  private static byte[] request(int tag, long slot, byte[] fields) {
    return request(REQUESTER, tag, slot, fields);
  }

  private static byte[] request(Keypair sender, int tag, long slot, byte[] fields) {
    byte[] packet =
        ByteBuffer.allocate(152 + fields.length)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(tag)
            .position(68)
            .put(sender.publicKey().bytes())
            .put(RepairNode.key(1).publicKey().bytes())
            .putLong(RepairNode.START_MS)
            .putInt(NONCE)
            .putLong(slot)
            .put(fields)
            .array();
    byte[] signed = Arrays.copyOf(packet, packet.length - 64);
    System.arraycopy(packet, 68, signed, 4, packet.length - 68);
    sender.sign(signed).copyTo(packet, 4);
    return packet;
  }

  private static byte[] index(long index) {
    return ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putLong(index).array();
  }

  /// Completes the ping handshake, after which the server responds to requests.
  private void answerPing(Keypair peer) {
    byte[] ping = send(request(peer, 10, 105, new byte[0])).getFirst();
    assertEquals(List.of(), send(new RepairPackets(new Ed25519Signer(peer)).pong(ping)));
  }

  private static byte[] withNonce(byte[] shred) {
    byte[] response = Arrays.copyOf(shred, shred.length + 4);
    System.arraycopy(new byte[] {4, 3, 2, 1}, 0, response, shred.length, 4);
    return response;
  }

  /// Returns the data shreds of a slot in index order. They are the shreds of 1,203 bytes.
  private List<byte[]> data(long slot) {
    return blocks.getOrDefault(slot, List.of()).stream()
        .filter(shred -> shred.length == 1203)
        .toList();
  }

  @Test
  void anUnverifiedRequesterGetsOnlyAPing() {
    for (int i = 0; i < 3; i++) {
      // A ping has 132 bytes.
      List<byte[]> received = send(request(8, 105, index(3)));
      assertEquals(List.of(132), received.stream().map(packet -> packet.length).toList());
    }
    byte[] pong = new RepairPackets(new Ed25519Signer(REQUESTER)).pong(new byte[132]);
    assertEquals(List.of(), send(pong));
    assertEquals(1, node.server.refused(), "a pong to no ping of ours");
    assertEquals(132, send(request(8, 105, index(3))).getFirst().length);
    assertEquals(0, node.server.responsesSent());
  }

  @Test
  void slowReadsForAnUnstakedPeerDoNotStarveAStakedOne() {
    Keypair staked = RepairNode.key(10);
    node.stakes.put(staked.publicKey(), 1L);
    answerPing(staked);
    answerPing(REQUESTER);

    clockStepNs = 400_000_000; // One read exceeds the limit.
    assertEquals(1, send(request(10, 113, new byte[0])).size(), "of 11 blocks");
    assertEquals(1, node.server.shed());
    assertEquals(List.of(), send(request(8, 100, index(0))));
    assertEquals(2, node.server.shed());
    assertEquals(1, send(request(8, 113, index(0))).size(), "a cached block");
    assertEquals(11, send(request(staked, 10, 112, new byte[0])).size());

    nowNs[0] += 1_000_000_000;
    assertEquals(1, send(request(8, 100, index(0))).size());
    assertEquals(2, node.server.shed());
  }

  @Test
  void onePeerCannotUseUpTheResponseRate() {
    Keypair other = RepairNode.key(10);
    answerPing(other);
    answerPing(REQUESTER);
    byte[] orphan = request(10, 113, new byte[0]);
    // Eleven responses to each request would exceed 12 MB.
    for (int batch = 0; batch < 100; batch++) {
      for (int i = 0; i < 9; i++) {
        port.send(
            MemorySegment.ofArray(orphan), 0, orphan.length, node.server.port().localEndpoint());
      }
      var _ = send(orphan);
    }

    assertEquals(1, send(request(other, 8, 105, index(3))).size());
    assertEquals(List.of(), send(orphan));
    assertEquals(Map.of("10.0.0.2", node.server.shed()), node.server.topRejectedSources(3));
    nowNs[0] += 1_000_000_000;
    assertEquals(11, send(orphan).size());
  }

  @Test
  void servesShredHighestShredAndOrphanRequests() {
    answerPing(REQUESTER);
    assertArrayEquals(withNonce(data(105).get(3)), send(request(8, 105, index(3))).getFirst());
    byte[] last = withNonce(data(105).getLast());
    assertArrayEquals(last, send(request(9, 105, index(4))).getFirst());
    List<byte[]> ancestors = send(request(10, 113, new byte[0]));
    assertEquals(11, ancestors.size());
    for (int i = 0; i < 11; i++) {
      assertArrayEquals(withNonce(data(113 - i).getLast()), ancestors.get(i));
    }
    assertEquals(List.of(), send(request(8, 105, index(data(105).size()))));
    assertEquals(List.of(), send(request(9, 105, index(data(105).size()))));
    assertEquals(List.of(), send(request(8, 99, index(0))));
    assertEquals(List.of(), send(request(8, 105, index(-1))));
  }

  /// Checks the parent and FEC set proofs against the block's ID, which is taken from the parent ID
  /// in the next block's header.
  @Test
  void provesSetsAndParentOfABlock() {
    answerPing(REQUESTER);
    Hash id = idOf(105);
    ByteBuffer parent =
        ByteBuffer.wrap(send(request(12, 105, id.bytes())).getFirst())
            .order(ByteOrder.LITTLE_ENDIAN);
    int sets = data(105).size() / 32;
    assertEquals(0, parent.getInt(0));
    assertEquals(sets, parent.getInt(4));
    assertEquals(104, parent.getLong(8));
    assertEquals(idOf(104), Hash.of(parent.array(), 16));
    int levels = 32 - Integer.numberOfLeadingZeros(sets);
    assertEquals(20L * levels, parent.getLong(48));
    assertEquals(NONCE, parent.getInt(56 + 20 * levels));
    assertEquals(60 + 20 * levels, parent.capacity());
    for (int set = 0; set < sets; set++) {
      byte[] fields = Arrays.copyOf(id.bytes(), 36);
      fields[32] = (byte) (32 * set);
      byte[] response = send(request(13, 105, fields)).getFirst();
      byte[] root = new byte[32];
      ShredView view = new ShredView();
      var _ = view.parse(data(105).get(32 * set), 0, 1203);
      new MerkleHasher().root(view, root, 0);
      assertArrayEquals(Arrays.copyOf(root, 20), Arrays.copyOfRange(response, 4, 24));
      byte[] node = root;
      for (int level = 0; level < levels; level++) {
        byte[] sibling = Arrays.copyOfRange(response, 32 + 20 * level, 52 + 20 * level);
        boolean isLeft = (set >> level & 1) == 0;
        new MerkleHasher().node(isLeft ? node : sibling, 0, isLeft ? sibling : node, 0, root, 0);
      }
      assertEquals(id, Hash.of(root));
    }
    byte[] shredOfBlock = new byte[36];
    shredOfBlock[0] = 5;
    id.copyTo(shredOfBlock, 4);
    byte[] shred = send(request(14, 105, shredOfBlock)).getFirst();
    assertArrayEquals(withNonce(data(105).get(5)), shred);
    shredOfBlock[9] ^= 1;
    assertEquals(List.of(), send(request(14, 105, shredOfBlock)), "another block");
  }

  private Hash idOf(long slot) {
    StoredBlock next = new StoredBlock(slot + 1);
    data(slot + 1).forEach(next::add);
    return next.identity().orElseThrow().parent().id();
  }

  @Test
  void forgedRequestsGetNoResponse() {
    byte[] forged = request(8, 105, index(3));
    forged[150] ^= 1;
    assertEquals(List.of(), send(forged));
    assertEquals(1, node.server.refused());
  }

  @Test
  void aKnownPeerIsServedDuringAFloodOfForgedRequests() {
    answerPing(REQUESTER);
    byte[] forged = request(8, 105, index(3));
    forged[150] ^= 1;
    PacketPort flooder = engine.open(PortOptions.bind(Endpoint.parse("10.0.0.3:1")), (_, _) -> {});
    for (int i = 0; i < 500; i++) {
      flooder.send(
          MemorySegment.ofArray(forged), 0, forged.length, node.server.port().localEndpoint());
    }
    assertEquals(1, send(request(8, 105, index(3))).size());
    assertTrue(node.server.refused() < 100, "few signatures were checked");
    assertEquals(Map.of("10.0.0.3", 500L), node.server.topRejectedSources(3));
  }
}
