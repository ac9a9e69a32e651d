package org.vexor.runtime;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.vexor.base.text.UserFile;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.PortLoops;
import org.vexor.quic.cache.Connector;
import org.vexor.quic.path.RouteDecision;
import org.vexor.quic.path.RoutedConnection;
import org.vexor.runtime.route.Egress;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.NodeLog;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.runtime.tvu.IdleMode;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.tpu.SendPathWarmUp;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.send.LeaderPaths;

/// QUIC connections to the leaders, on an event loop that the node's supervisor watches.
final class QuicTransport implements SendingService.Transport {
  private static final long RELOAD_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  private final SendingService.Routes routes;
  private final Optional<Path> identityFile;
  private Optional<PortLoops> loops = Optional.empty();
  private Optional<Paths> paths = Optional.empty();

  /// @param identityFile the keypair for the connections; empty for the node's identity
  QuicTransport(SendingService.Routes routes, Optional<Path> identityFile) {
    this.routes = routes;
    this.identityFile = identityFile;
  }

  @Override
  public SendTransactionService.SenderFactory open(NodeContext node) throws ConfigException {
    Keypair identity = identityFile.isPresent() ? read(identityFile.get()) : node.identity();
    Egress egress = routes.get();
    Supplier<PacketEngine> engine = () -> PacketEngines.local(EngineOptions.ETHERNET);
    PortLoops started =
        node.idleMode() == IdleMode.SPIN
            ? PortLoops.startBusyPolling("tpu-client", 1, engine)
            : PortLoops.start("tpu-client", 1, engine);
    node.addWarmUp(SendPathWarmUp::run);
    loops = Optional.of(started);
    NodeLog log = node.log().named("sending");
    Paths opened =
        node.openDynamicPort(
            "TPU client",
            port ->
                new Paths(
                    egress,
                    started,
                    node.bindAddress().withPort(port).toSocketAddress(),
                    identity,
                    log));
    paths = Optional.of(opened);
    node.supervisor().watch("tpu-client", started.executor());
    identityFile.ifPresent(
        file -> {
          log.info("  TPU identity  " + identity.publicKey());
          // A pipe can be read only once.
          if (Files.isRegularFile(file)) {
            node.supervisor()
                .add(
                    Worker.parking(
                            Worker.agent("tpu-identity", () -> opened.reload(file)),
                            () -> LockSupport.parkNanos(RELOAD_INTERVAL_NS))
                        .with(Worker.Policy.BLOCKING));
          }
        });
    return SendTransactionService.SenderFactory.quic(opened, opened.current.timer());
  }

  private static Keypair read(Path file) throws ConfigException {
    try {
      return KeypairFile.read(file);
    } catch (IOException e) {
      throw new ConfigException(
          "cannot read --tpu-identity " + file + ": " + UserFile.reason(e), e);
    } catch (IllegalArgumentException e) {
      throw new ConfigException("--tpu-identity: " + e.getMessage(), e);
    }
  }

  /// The paths to the leaders, which are reopened on the same port when the identity changes. The
  /// sender then reconnects.
  private static final class Paths implements Connector {
    private final Egress egress;
    private final PortLoops loops;
    private final InetSocketAddress local;
    private final NodeLog log;
    private volatile LeaderPaths current;

    /// The identity of `current`; empty while that is closed.
    private Optional<Pubkey> identity;

    private boolean isClosed;
    private String lastFailure = "";

    Paths(Egress egress, PortLoops loops, InetSocketAddress local, Keypair keypair, NodeLog log) {
      this.egress = egress;
      this.loops = loops;
      this.local = local;
      this.log = log;
      current = bind(keypair);
      identity = Optional.of(keypair.publicKey());
    }

    private LeaderPaths bind(Keypair keypair) {
      try {
        return egress.leaders(loops, local, 1, keypair);
      } catch (IllegalStateException e) {
        throw new PortException(String.valueOf(e.getMessage()), e);
      }
    }

    int reload(Path file) {
      try {
        use(read(file));
        lastFailure = "";
      } catch (ConfigException | PortException e) {
        String failure = String.valueOf(e.getMessage());
        if (!failure.equals(lastFailure)) {
          log.warn("cannot change the TPU identity, retrying: " + failure);
        }
        lastFailure = failure;
      }
      return 0;
    }

    private synchronized void use(Keypair keypair) {
      if (!isClosed && !identity.equals(Optional.of(keypair.publicKey()))) {
        closeCurrent();
        current = bind(keypair);
        identity = Optional.of(keypair.publicKey());
        log.info("the TPU identity is now " + keypair.publicKey());
      }
    }

    private void closeCurrent() {
      identity.ifPresent(_ -> current.close());
      identity = Optional.empty();
    }

    synchronized void close() {
      isClosed = true;
      closeCurrent();
    }

    @Override
    public CompletionStage<RoutedConnection> connect(ConnectRequest request) {
      return current.connect(request);
    }

    @Override
    public Optional<CompletionStage<RoutedConnection>> better(
        RouteDecision route, ConnectRequest request) {
      return current.better(route, request);
    }
  }

  @Override
  public void close() {
    paths.ifPresent(Paths::close);
    loops.ifPresent(PortLoops::close);
  }
}
