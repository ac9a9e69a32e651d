package org.vexor.node.cli.localnet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Optional;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.localnet.EngineFactory;
import org.vexor.localnet.Localnet;
import org.vexor.localnet.LocalnetListener;
import org.vexor.localnet.LocalnetOptions;
import org.vexor.localnet.LocalnetRules;
import org.vexor.localnet.SlotReport;
import org.vexor.node.cli.startup.EntrypointPorts;
import org.vexor.node.localnet.LocalnetRpc;
import org.vexor.node.localnet.LocalnetSubscriptions;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.rpc.RpcServer;
import org.vexor.solana.Signature;
import org.vexor.testkit.Await;

/// A running localnet (a cluster in this process) for tests, with three nodes by default. The nodes
/// have QUIC TPU ports, and JSON-RPC and WebSocket share one port. The localnet runs until it is
/// closed.
public final class RunningLocalnet implements AutoCloseable {
  private static final long TIMEOUT_NS = 20_000_000_000L;

  private static final LocalnetListener NO_OP_LISTENER =
      new LocalnetListener() {
        @Override
        public void discovered(long elapsedNs) {}

        @Override
        public void slot(SlotReport report) {}

        @Override
        public void skipped(long slot, int leaderIndex, long lateNs) {}
      };

  private final Localnet localnet;
  private final Thread localnetThread;
  private final RpcServer rpcServer;
  private Optional<IpEchoServer> ipEcho = Optional.empty();

  /// Starts three nodes with the default rules: Tower consensus and no account state, so that every
  /// valid transaction is included without being executed.
  public RunningLocalnet() {
    this(LocalnetRules.DEFAULT);
  }

  /// Starts three nodes.
  public RunningLocalnet(LocalnetRules rules) {
    this(LocalnetOptions.DEFAULT.withNodes(3).withRules(rules));
  }

  /// Starts a localnet that generates no transactions itself.
  public RunningLocalnet(LocalnetOptions options) {
    localnet =
        new Localnet(
            options.withTransactionsPerSecond(0).withQuic(),
            EngineFactory.best(),
            System::nanoTime,
            System::currentTimeMillis,
            NO_OP_LISTENER);
    localnetThread = Thread.ofPlatform().daemon().unstarted(localnet::run);
    localnetThread.start();
    rpcServer = startRpcServer();
  }

  /// Starts three nodes and the entrypoint's IP echo server, which other nodes need to join. Tries
  /// another gossip port if its number is in use for TCP.
  public static RunningLocalnet withIpEcho(LocalnetRules rules) {
    try {
      EntrypointPorts.Opened<RunningLocalnet> opened =
          new EntrypointPorts<>(
                  () -> new RunningLocalnet(rules),
                  running -> running.localnet.entrypoint(),
                  running -> running.localnet.cluster().shredVersion(),
                  RunningLocalnet::close)
              .open(EntrypointPorts.EPHEMERAL_ATTEMPTS);
      opened.gossip().ipEcho = Optional.of(opened.ipEcho());
      return opened.gossip();
    } catch (IOException | ConfigException e) {
      throw new IllegalStateException("cannot start a localnet with an IP echo server", e);
    }
  }

  /// Stops the IP echo server, if there is one.
  public void stopIpEcho() {
    ipEcho.ifPresent(IpEchoServer::close);
  }

  /// Starts a new JSON-RPC server for this localnet on a free port. The caller must close it.
  public RpcServer startRpcServer() {
    try {
      return RpcServer.start(
          new LocalnetRpc(localnet),
          new LocalnetSubscriptions(localnet),
          new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Localnet localnet() {
    return localnet;
  }

  /// Waits for the first block.
  public void awaitBlock() {
    Await.until("the first block", () -> localnet.view().blocks().latest().slot() > 0);
  }

  /// Waits until a block contains the transaction.
  public void awaitBlockWith(Signature signature) {
    Await.until(
        "a block that contains the transaction",
        () -> localnet.view().slotOf(signature).isPresent());
  }

  /// The JSON-RPC URL.
  public URI url() {
    return URI.create("http://127.0.0.1:" + rpcServer.address().getPort());
  }

  /// The WebSocket URL.
  public URI webSocket() {
    return URI.create("ws://127.0.0.1:" + rpcServer.address().getPort());
  }

  @Override
  public void close() {
    stopIpEcho();
    rpcServer.close();
    localnet.stop();
    try {
      localnetThread.join(TIMEOUT_NS / 1_000_000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
