package org.vexor.votor.transport;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.vexor.base.EnumCounters;
import org.vexor.base.MemoryBudget;
import org.vexor.quic.Application;
import org.vexor.quic.CloseReason;
import org.vexor.quic.ConnectionHandler;
import org.vexor.quic.PortLoops;
import org.vexor.quic.QuicConnection;
import org.vexor.quic.QuicServer;
import org.vexor.quic.QuicStream;
import org.vexor.quic.StreamReceiver;
import org.vexor.quic.admission.AdmissionControl;
import org.vexor.quic.admission.ConnectionLimits;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;

/// Accepts QUIC connections from validators and receives their votes and certificates. Thread-safe.
public final class VotorServer implements AutoCloseable {
  /// Two connections are allowed, so that a restarted peer can connect before its old connection
  /// times out.
  private static final int MAX_CONNECTIONS_PER_PEER = 2;

  private static final long BAN_DURATION_NS = 10_000_000_000L;

  private final Predicate<Pubkey> isExpected;
  private final DatagramReceiver receiver;
  private final Map<Pubkey, List<QuicConnection>> peers = new HashMap<>();
  private final Map<Pubkey, Long> bannedUntilNs = new HashMap<>();
  private final EnumCounters<VotorClose> closed = new EnumCounters<>(VotorClose.class);
  private final LongAdder received = new LongAdder();
  private final LongAdder dropped = new LongAdder();
  private final QuicServer endpoint;

  private VotorServer(
      PortLoops loops,
      InetSocketAddress bind,
      Keypair identity,
      Predicate<Pubkey> isExpected,
      DatagramReceiver receiver) {
    this.isExpected = isExpected;
    this.receiver = receiver;
    endpoint =
        QuicServer.bind(
            loops.transport(),
            bind,
            1,
            VotorQuic.tls(identity),
            VotorQuic.OPTIONS,
            limits(MemoryBudget.HEAP_BYTES),
            new Application.Callbacks(_ -> new InboundHandler()));
  }

  /// Many validators may share an IP address, so the per-address limit of connections equals the
  /// total. [#admit] limits the connections per identity instead.
  static ConnectionLimits limits(long heapBytes) {
    int connections = MemoryBudget.VOTOR_CONNECTIONS.limit(heapBytes);
    return ConnectionLimits.DEFAULT
        .withConnections(connections, connections)
        .withHandshakes(
            connections / 4,
            Math.min(connections / 32, ConnectionLimits.DEFAULT.handshakesPerAddress()));
  }

  /// Binds the port and starts accepting connections.
  ///
  /// @param isExpected returns whether a peer with the given identity may connect; called on event
  ///   loops
  /// @throws IllegalStateException if the address cannot be bound
  public static VotorServer start(
      PortLoops loops,
      InetSocketAddress bind,
      Keypair identity,
      Predicate<Pubkey> isExpected,
      DatagramReceiver receiver) {
    return new VotorServer(loops, bind, identity, isExpected, receiver);
  }

  /// Closes a peer's connections and rejects new ones for 10 s.
  public void ban(Pubkey peer) {
    List<QuicConnection> connections;
    synchronized (peers) {
      bannedUntilNs.put(peer, System.nanoTime() + BAN_DURATION_NS);
      connections = List.copyOf(peers.getOrDefault(peer, List.of()));
    }
    connections.forEach(each -> close(each, VotorClose.BANNED));
  }

  private void close(QuicConnection connection, VotorClose reason) {
    closed.of(reason).increment();
    connection.close(reason.code(), reason.name());
  }

  /// Registers the connection and returns empty, or returns the reason for rejecting it.
  private Optional<VotorClose> admit(Pubkey peer, QuicConnection connection) {
    if (!isExpected.test(peer)) {
      return Optional.of(VotorClose.NOT_ADMITTED);
    }
    synchronized (peers) {
      long nowNs = System.nanoTime();
      bannedUntilNs.values().removeIf(untilNs -> nowNs - untilNs >= 0);
      if (bannedUntilNs.containsKey(peer)) {
        return Optional.of(VotorClose.BANNED);
      }
      List<QuicConnection> peerConnections = peers.computeIfAbsent(peer, _ -> new ArrayList<>());
      if (peerConnections.size() >= MAX_CONNECTIONS_PER_PEER) {
        return Optional.of(VotorClose.TOO_MANY_CONNECTIONS);
      }
      peerConnections.add(connection);
      return Optional.empty();
    }
  }

  /// Handles one connection, on its event loop.
  private final class InboundHandler implements ConnectionHandler {
    private final DatagramRateLimiter rateLimiter = new DatagramRateLimiter(System.nanoTime());
    private Optional<Pubkey> peer = Optional.empty();

    @Override
    public void opened(QuicConnection connection) {
      Optional<Pubkey> peerIdentity =
          connection.peer().ed25519().map(key -> Pubkey.of(key.bytes()));
      Optional<VotorClose> rejection =
          peerIdentity.isEmpty()
              ? Optional.of(VotorClose.INVALID_IDENTITY)
              : admit(peerIdentity.get(), connection);
      if (rejection.isPresent()) {
        close(connection, rejection.get());
      } else {
        peer = peerIdentity;
      }
    }

    @Override
    public void datagram(QuicConnection connection, ByteBuffer payload) {
      if (peer.isEmpty()) {
        return;
      }
      switch (rateLimiter.onDatagram(System.nanoTime())) {
        case ACCEPT -> {
          received.increment();
          byte[] copy = new byte[payload.remaining()];
          payload.get(copy);
          receiver.received(peer.get(), copy);
        }
        case DROP -> dropped.increment();
        case CLOSE -> close(connection, VotorClose.FLOODING);
      }
    }

    @Override
    public StreamReceiver streamOpened(QuicStream stream) {
      return StreamReceiver.DISCARD;
    }

    @Override
    public void closed(QuicConnection connection, CloseReason reason) {
      synchronized (peers) {
        peer.ifPresent(
            identity ->
                peers.computeIfPresent(
                    identity,
                    (_, peerConnections) -> {
                      peerConnections.remove(connection);
                      return peerConnections.isEmpty() ? null : peerConnections;
                    }));
      }
    }
  }

  /// Returns the connected peers.
  public List<Pubkey> peers() {
    synchronized (peers) {
      return List.copyOf(peers.keySet());
    }
  }

  /// Returns the number of datagrams passed to the receiver.
  public long received() {
    return received.sum();
  }

  /// Returns the number of datagrams dropped by the rate limit.
  public long dropped() {
    return dropped.sum();
  }

  /// Returns the number of connections that this server has closed with the given reason.
  public long closed(VotorClose reason) {
    return closed.of(reason).sum();
  }

  /// Returns the connection limits and their counters. The limits are lower with a heap below 1.5
  /// GiB.
  public AdmissionControl admission() {
    return endpoint.admission();
  }

  /// Returns the bound address.
  public InetSocketAddress localAddress() {
    return endpoint.localAddress();
  }

  /// Closes the port. Do not call it from an event loop.
  @Override
  public void close() {
    endpoint.close();
  }
}
