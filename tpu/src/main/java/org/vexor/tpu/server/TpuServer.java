package org.vexor.tpu.server;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.vexor.quic.Application;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.PortLoops;
import org.vexor.quic.QuicConnection;
import org.vexor.quic.QuicServer;
import org.vexor.quic.path.Timer;
import org.vexor.quic.tls.Ed25519Key;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.quic.tls.TlsOptions;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;

/// A TPU server: receives transactions over QUIC, with Agave's stake-weighted QoS. Thread-safe.
public final class TpuServer implements AutoCloseable {
  /// The interval of checks for timed-out streams.
  private static final Duration EXPIRY_CHECK_INTERVAL = Duration.ofSeconds(1);

  /// The QUIC flow control window of a connection, equal to Agave's
  /// `CONNECTION_RECEIVE_WINDOW_BYTES`.
  private static final long CONNECTION_WINDOW_BYTES = 8 << 20;

  private static final long CLOSE_TIMEOUT_SECONDS = 1;

  private final ServerLimits limits;
  private final Stakes stakes;
  private final TransactionReceiver receiver;
  private final ServerCounters counters = new ServerCounters();
  private final ClientTable clientTable;
  private final StakedLoad stakedLoad;
  private final Timer timer;
  private final QuicServer endpoint;
  private volatile boolean closed;

  private TpuServer(
      PortLoops loops,
      InetSocketAddress bindAddress,
      int loopCount,
      Keypair identity,
      ServerLimits limits,
      Stakes stakes,
      TransactionReceiver receiver) {
    this.limits = limits;
    this.stakes = stakes;
    this.receiver = receiver;
    this.clientTable = new ClientTable(limits.connections());
    this.timer = Timer.on(loops.executor(), System::nanoTime);
    this.stakedLoad = new StakedLoad(limits.rates().perSecond(), timer.nowNs());
    Ed25519Key key = Ed25519Key.of(identity.publicKey().bytes());
    this.endpoint =
        QuicServer.bind(
            loops.transport(),
            bindAddress,
            loopCount,
            TlsOptions.solana(TlsIdentity.solana(identity.privateKey(), key)),
            EndpointOptions.DEFAULT
                .withIdleTimeout(ServerLimits.IDLE_TIMEOUT)
                .withStreams(0, limits.streams())
                .withWindows(CONNECTION_WINDOW_BYTES, limits.transactionBytes())
                .withDatagramQueue(0)
                .withMigration(false),
            limits.admission(),
            new Application.Messages(
                this::newClientConnection, limits.transactionBytes(), ServerLimits.STREAM_TIMEOUT));
  }

  /// Binds the port and starts serving.
  ///
  /// @param loopCount the number of event loops that share the port
  /// @param stakes queried for each new connection
  /// @throws IllegalStateException if the address cannot be bound
  public static TpuServer start(
      PortLoops loops,
      InetSocketAddress bindAddress,
      int loopCount,
      Keypair identity,
      ServerLimits limits,
      Stakes stakes,
      TransactionReceiver receiver) {
    var server = new TpuServer(loops, bindAddress, loopCount, identity, limits, stakes, receiver);
    server.timer.after(EXPIRY_CHECK_INTERVAL, server::checkStreamTimeouts);
    return server;
  }

  private ClientConnection newClientConnection(QuicConnection connection) {
    return new ClientConnection(
        this, new TransactionOrigin(connection.remoteAddress(), Optional.empty(), 0));
  }

  private void checkStreamTimeouts() {
    if (!closed) {
      clientTable.all().forEach(ClientConnection::scheduleStreamExpiry);
      timer.after(EXPIRY_CHECK_INTERVAL, this::checkStreamTimeouts);
    }
  }

  /// Returns the identity's stake, or 0 if the stake is too small to count. That is the case if its
  /// share of the total rate would be less than one transaction per 100 ms throttling window.
  long effectiveStake(Pubkey identity) {
    long stake = stakes.of(identity);
    long transactionsPerWindow = limits.rates().perSecond() / 10;
    return stake > 0 && (double) stake / stakes.total() * transactionsPerWindow >= 1 ? stake : 0;
  }

  Quota newQuota(long stake) {
    double stakeFraction = stake == 0 ? 0 : (double) stake / stakes.total();
    return new Quota(stakedLoad, limits, stakeFraction, System.nanoTime());
  }

  /// Returns whether a new connection is admitted. Closes it if it is refused, and closes the
  /// connections that are evicted for it.
  boolean admit(ClientConnection client, QuicConnection connection) {
    ClientTable.Admission admission = clientTable.admit(client);
    admission
        .evicted()
        .forEach(
            evicted -> {
              counters.add(ServerEvent.EVICTED);
              counters.add(ServerEvent.ENDED);
              evicted.close(ServerClose.DROPPED);
            });
    if (admission.refusal().isEmpty()) {
      counters.add(client.isStaked() ? ServerEvent.STAKED : ServerEvent.UNSTAKED);
      return true;
    }
    ServerEvent refusal = admission.refusal().get();
    counters.add(refusal);
    ServerClose closeCode =
        refusal == ServerEvent.DISALLOWED ? ServerClose.DISALLOWED : ServerClose.TOO_MANY;
    connection.close(closeCode.code(), closeCode.reasonPhrase());
    return false;
  }

  void onConnectionClosed(ClientConnection client) {
    if (clientTable.remove(client)) {
      counters.add(ServerEvent.ENDED);
    }
  }

  TransactionReceiver receiver() {
    return receiver;
  }

  public ServerCounters counters() {
    return counters;
  }

  /// Returns the number of admitted connections.
  public int connections() {
    return clientTable.size();
  }

  /// Returns the underlying QUIC server.
  public QuicServer endpoint() {
    return endpoint;
  }

  /// Returns the bound address.
  public InetSocketAddress localAddress() {
    return endpoint.localAddress();
  }

  /// Closes all connections and the port. Must not be called on one of the server's event loops.
  @Override
  public void close() {
    closed = true;
    CompletableFuture<?>[] closeFutures =
        clientTable.all().stream()
            .map(client -> client.closeAsync(ServerClose.DROPPED).toCompletableFuture())
            .toArray(CompletableFuture[]::new);
    var _ =
        CompletableFuture.allOf(closeFutures)
            .completeOnTimeout(null, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .join();
    endpoint.close();
  }
}
