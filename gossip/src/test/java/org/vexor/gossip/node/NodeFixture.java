package org.vexor.gossip.node;

import static org.vexor.gossip.TestIdentities.SHRED_VERSION;
import static org.vexor.gossip.TestIdentities.START_MS;
import static org.vexor.gossip.TestIdentities.address;
import static org.vexor.gossip.TestIdentities.signer;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Map;
import java.util.function.BiConsumer;
import org.vexor.gossip.TestIdentities;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.message.Datagrams;
import org.vexor.gossip.message.GossipMessage;
import org.vexor.gossip.verify.VerifiedValues;
import org.vexor.gossip.verify.VerifierAgent;
import org.vexor.gossip.verify.VerifyQueue;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.solana.random.ChaCha;

/// A gossip node with test identity 1 and small limits, on an in-memory network. Tests open further
/// ports to act as its peers. The clock advances only when a test changes it.
final class NodeFixture implements AutoCloseable {
  static final Endpoint ADDRESS = address(1);
  static final int MAXIMUM_OWNERS = 500;
  static final int VERIFY_QUEUE_CAPACITY = 256;

  private static final EngineOptions ENGINE_OPTIONS =
      EngineOptions.DEFAULT.withMaxPayloadBytes(1232).withFrames(4096, 4096);

  long nowMs = START_MS;
  final MemoryNetwork network = new MemoryNetwork(1, () -> nowMs * 1_000_000);
  final PacketEngine peerEngine;
  final VerifyQueue queue = new VerifyQueue(VERIFY_QUEUE_CAPACITY);
  final VerifierAgent verifier =
      new VerifierAgent(queue, TestIdentities.verifier(), new VerifiedValues(1000), () -> {});
  final GossipNode node;
  private final PacketEngine engine = network.engine(ENGINE_OPTIONS);
  private long sentBytes;

  NodeFixture() {
    this(64);
  }

  /// @param peerSendFrames the capacity of the send ring that each peer's port allocates
  NodeFixture(int peerSendFrames) {
    peerEngine = network.engine(ENGINE_OPTIONS.withFrames(64, peerSendFrames));
    node =
        new GossipNode(
            engine,
            PortOptions.bind(ADDRESS),
            signer(1),
            GossipOptions.of(
                    SHRED_VERSION,
                    Map.of(SocketKey.GOSSIP, ADDRESS),
                    START_MS * 1000,
                    java.util.List.of())
                .withLimits(MAXIMUM_OWNERS, 1000, 5000),
            queue,
            () -> nowMs * 1_000_000,
            () -> nowMs,
            ChaCha.chaCha20(),
            GossipListener.NONE);
  }

  /// Opens a port for a simulated peer.
  ///
  /// @param receiver called with the port and the payload of each packet
  PacketPort open(Endpoint endpoint, BiConsumer<PacketPort, byte[]> receiver) {
    return peerEngine.open(
        PortOptions.bind(endpoint),
        (receivingPort, datagram) ->
            receiver.accept(
                receivingPort,
                datagram
                    .segment()
                    .asSlice(datagram.offset(), datagram.length())
                    .toArray(ValueLayout.JAVA_BYTE)));
  }

  void send(PacketPort from, GossipMessage message) {
    sendBytes(from, Datagrams.write(message));
  }

  void sendBytes(PacketPort from, byte[] bytes) {
    sentBytes += bytes.length;
    if (!from.send(MemorySegment.ofArray(bytes), 0, bytes.length, ADDRESS)) {
      throw new AssertionError("no room to send");
    }
  }

  /// Returns the number of bytes sent to the node so far.
  long sentBytes() {
    return sentBytes;
  }

  long count(GossipCount count) {
    return node.counters().get(count);
  }

  /// Runs until all packets in flight have been processed.
  void runUntilIdle() {
    int work;
    do {
      work = peerEngine.doWork() + node.doWork() + verifier.doWork();
    } while (work > 0);
  }

  @Override
  public void close() {
    node.close();
    engine.close();
    peerEngine.close();
  }
}
