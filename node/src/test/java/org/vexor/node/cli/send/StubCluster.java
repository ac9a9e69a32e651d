package org.vexor.node.cli.send;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.agrona.CloseHelper;
import org.vexor.gossip.crds.CrdsData;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.GossipListener;
import org.vexor.node.cli.gossip.GossipEntrypoint;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.solana.Epochs;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.testkit.rpc.StubRpc;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.Stakes;
import org.vexor.tpu.server.TpuServer;

/// Leaders on loopback that record what they receive, with an RPC node and a gossip entrypoint. The
/// RPC node stays at one slot, and reports a transaction as landed once a leader has received it.
/// Only leader 0 is in gossip.
public final class StubCluster implements AutoCloseable {

  /// The port of a leader on which a transaction arrived.
  public enum Port {
    TPU,
    VOTE_UDP,
    VOTE_QUIC,
    GOSSIP
  }

  /// A transaction that a leader received.
  ///
  /// @param client the key in the client's certificate, or the origin of a gossip vote; empty over
  ///   UDP
  public record Arrival(
      int leader, Port port, Transaction transaction, Optional<Pubkey> client, long atNs) {}

  private record Leader(Keypair identity, Endpoint tpu, Endpoint vote, Endpoint voteQuic) {}

  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final List<Leader> leaders = new ArrayList<>();
  private final List<Arrival> arrivals = new CopyOnWriteArrayList<>();
  private final PortLoops loops =
      PortLoops.start("stub-leaders", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
  private final ServerSocket webSocket;
  private final StubRpc rpc;
  private volatile boolean hasWebSocketClient;
  private volatile String commitment = "finalized";
  private volatile BooleanSupplier landingCondition = () -> true;

  /// Starts leaders whose TLS keys are their identity keys.
  public StubCluster(int leaderCount) {
    this(leaderCount, _ -> false);
  }

  /// Starts leaders, which take turns in the order of their indexes.
  ///
  /// @param hasSeparateTlsKey selects the leaders whose TLS key is not their identity key
  public StubCluster(int leaderCount, IntPredicate hasSeparateTlsKey) {
    resources.push(loops);
    try {
      for (int index = 0; index < leaderCount; index++) {
        Keypair identity = Keypair.generate();
        Keypair tlsKey = hasSeparateTlsKey.test(index) ? Keypair.generate() : identity;
        leaders.add(
            new Leader(
                identity,
                startQuic(index, Port.TPU, tlsKey),
                startUdp(index),
                startQuic(index, Port.VOTE_QUIC, tlsKey)));
      }
      webSocket = startWebSocket();
      rpc = new StubRpc(identity(0).toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    resources.push(rpc);
    stubMethods();
  }

  private Endpoint startQuic(int leader, Port port, Keypair tlsKey) {
    TpuServer server =
        TpuServer.start(
            loops,
            Endpoint.loopback(0).toSocketAddress(),
            1,
            tlsKey,
            ServerLimits.DEFAULT,
            Stakes.NONE,
            (buffer, origin) -> {
              byte[] bytes = new byte[buffer.remaining()];
              buffer.get(bytes);
              add(leader, port, bytes, origin.identity());
            });
    resources.push(server);
    return Endpoint.of(server.localAddress());
  }

  private Endpoint startUdp(int leader) throws IOException {
    var socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    serve(
        socket,
        () -> {
          var packet = new DatagramPacket(new byte[2_048], 2_048);
          socket.receive(packet);
          byte[] bytes = Arrays.copyOf(packet.getData(), packet.getLength());
          add(leader, Port.VOTE_UDP, bytes, Optional.empty());
        });
    return Endpoint.loopback(socket.getLocalPort());
  }

  /// Starts a server that notes a connection and closes it.
  private ServerSocket startWebSocket() throws IOException {
    var server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    serve(
        server,
        () -> {
          server.accept().close();
          hasWebSocketClient = true;
        });
    return server;
  }

  private interface Step {
    void run() throws IOException;
  }

  private void serve(Closeable socket, Step step) {
    resources.push(socket);
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try {
                while (true) {
                  step.run();
                }
              } catch (IOException _) {
                // The socket was closed.
              }
            });
  }

  private void add(int leader, Port port, byte[] bytes, Optional<Pubkey> client) {
    var view = new TransactionView();
    var _ = view.parseExact(bytes, 0, bytes.length);
    arrivals.add(new Arrival(leader, port, Transaction.of(view), client, System.nanoTime()));
  }

  private void stubMethods() {
    ObjectNode schedule = JsonNodeFactory.instance.objectNode();
    for (int slot = 0; slot < StubRpc.SLOTS; slot++) {
      int leader = slot / Epochs.LEADER_WINDOW_SLOTS % leaders.size();
      schedule.withArrayProperty(identity(leader).toString()).add(slot);
    }
    ArrayNode nodes = JsonNodeFactory.instance.arrayNode();
    for (Leader leader : leaders) {
      nodes
          .addObject()
          .put("pubkey", leader.identity().publicKey().toString())
          .put("tpuQuic", leader.tpu().toString())
          .put("tpuVote", leader.vote().toString());
    }
    rpc.stub("getLeaderSchedule", _ -> schedule.toString());
    rpc.stub("getClusterNodes", _ -> nodes.toString());
    rpc.stub(
        "getLatestBlockhash",
        _ ->
            withContext(
                "{\"blockhash\":\"%s\",\"lastValidBlockHeight\":160}".formatted(Hash.ZERO)));
    rpc.stub(
        "getSignatureStatuses",
        params ->
            withContext(
                params
                    .path(0)
                    .valueStream()
                    .map(each -> status(each.asText()))
                    .toList()
                    .toString()));
  }

  /// Wraps a value as the result of an RPC method.
  public static String withContext(String value) {
    return "{\"context\":{\"slot\":10},\"value\":" + value + "}";
  }

  private String status(String signature) {
    boolean hasArrived =
        arrivals.stream()
            .anyMatch(
                each -> each.transaction().signatures().getFirst().toString().equals(signature));
    return hasArrived && landingCondition.getAsBoolean()
        ? "{\"slot\":10,\"err\":null,\"confirmationStatus\":\"%s\"}".formatted(commitment)
        : "null";
  }

  /// Starts leader 0's gossip node, and returns its address.
  ///
  /// @param extraSockets addresses to advertise besides the leader's own
  /// @param omitted the leader's own addresses that are not advertised
  public Endpoint startGossip(Map<SocketKey, Endpoint> extraSockets, SocketKey... omitted)
      throws IOException {
    Leader leader = leaders.getFirst();
    var sockets = new HashMap<>(extraSockets);
    sockets.put(SocketKey.TPU_QUIC, leader.tpu());
    sockets.put(SocketKey.TPU_VOTE, leader.vote());
    sockets.put(SocketKey.TPU_VOTE_QUIC, leader.voteQuic());
    List.of(omitted).forEach(sockets::remove);
    var entrypoint =
        new GossipEntrypoint(
            leader.identity(),
            sockets,
            new GossipListener() {
              @Override
              public void vote(CrdsData.Vote vote) {
                add(0, Port.GOSSIP, vote.transaction().bytes(), Optional.of(vote.owner()));
              }
            });
    resources.push(entrypoint);
    return entrypoint.address();
  }

  /// The options that name the RPC node.
  public List<String> rpcOptions() {
    return List.of("--rpc=" + rpc.url(), "--ws=ws://127.0.0.1:" + webSocket.getLocalPort());
  }

  public StubRpc rpc() {
    return rpc;
  }

  public Pubkey identity(int leader) {
    return leaders.get(leader).identity().publicKey();
  }

  public Keypair keypair(int leader) {
    return leaders.get(leader).identity();
  }

  public Endpoint tpuAddress(int leader) {
    return leaders.get(leader).tpu();
  }

  public List<Arrival> arrivals() {
    return arrivals;
  }

  public boolean hasWebSocketClient() {
    return hasWebSocketClient;
  }

  /// Sets the highest commitment level that a transaction reaches.
  public void commitment(String level) {
    commitment = level;
  }

  /// Reports received transactions as landed only while `condition` holds.
  public void landOnlyIf(BooleanSupplier condition) {
    landingCondition = condition;
  }

  @Override
  public void close() {
    CloseHelper.closeAll(resources);
  }
}
