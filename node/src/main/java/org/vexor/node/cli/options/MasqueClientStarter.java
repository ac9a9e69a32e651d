package org.vexor.node.cli.options;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.vexor.gateway.masque.MasqueConfig;
import org.vexor.gateway.masque.MasqueNode;
import org.vexor.gateway.masque.ProxyUse;
import org.vexor.gateway.masque.ProxyVerdict;
import org.vexor.gateway.outbound.OutboundRouter;
import org.vexor.runtime.cluster.ProxyUsage;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.NodeLog;
import org.vexor.solana.crypto.Keypair;

/// Starts a node's MASQUE client on a background thread, so that loading the client's classes,
/// which takes longer than connecting, does not delay the node's start-up. The started client is a
/// [ProxyUse], and a [ProxyVerdict] is the result of its latest health check of the proxy.
///
/// Not thread-safe, except for [#await] and [#usage()].
public final class MasqueClientStarter implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final long WARNING_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

  private final ProxyUsage usage;

  /// The task that starts the client; empty if no proxy is enabled.
  private final Optional<FutureTask<ProxyUse>> startTask;

  /// Whether the node cannot start without the proxy and is still waiting for it.
  private volatile boolean blocksStartup;

  private boolean closed;

  private MasqueClientStarter(
      Optional<MasqueConfig> config, Optional<Keypair> identity, PrintWriter messages) {
    usage =
        config
            .map(
                proxyConfig ->
                    new ProxyUsage(true, proxyConfig.isRequired(), proxyConfig.hasBoundPorts()))
            .orElse(ProxyUsage.NONE);
    blocksStartup = usage.isRequired() || usage.hasBoundPorts();
    startTask =
        config.map(
            proxyConfig ->
                new FutureTask<>(
                    () ->
                        MasqueOptions.start(proxyConfig, identity, messages, () -> blocksStartup)));
  }

  /// Registers the proxy as a route for outbound TCP connections. Does nothing if no
  /// [OutboundRouter] is installed.
  ///
  /// @param pendingClient completes when the MASQUE client has started
  static void registerRoute(MasqueConfig config, Future<ProxyUse> pendingClient) {
    OutboundRouter.installed()
        .ifPresent(router -> router.useTunnel(pendingClient, config.isRequired()));
  }

  /// Begins to start the client in the background, if a proxy is enabled.
  ///
  /// @param identity the key for the client certificate, in case the proxy requests one
  /// @param messages receives the client's log lines
  /// @throws ConfigException if the options are invalid
  public static MasqueClientStarter begin(
      MasqueOptions options, Optional<Keypair> identity, PrintWriter messages)
      throws ConfigException {
    Optional<MasqueConfig> enabledConfig = options.enabledConfig();
    var starter = new MasqueClientStarter(enabledConfig, identity, messages);
    starter.startTask.ifPresent(task -> registerRoute(enabledConfig.orElseThrow(), task));
    starter.startTask.ifPresent(
        task -> Thread.ofPlatform().daemon().name("masque-start").start(task));
    return starter;
  }

  /// Returns whether a proxy is enabled, whether it is required, and whether it binds public ports
  /// for the node.
  public ProxyUsage usage() {
    return usage;
  }

  /// Waits until the proxy is usable, if the proxy is required or binds public ports for the node.
  /// Otherwise returns immediately, without calling `onWait`.
  ///
  /// @param onWait repeatedly receives the reason for waiting, and then an empty value once the
  ///   proxy is usable
  /// @param log receives a warning at most once a minute while the health check fails
  /// @throws ConfigException if the client cannot start, or the proxy rejects the credentials
  public void awaitUsable(Consumer<Optional<String>> onWait, NodeLog log)
      throws ConfigException, InterruptedException {
    if (!blocksStartup) {
      return;
    }
    MasqueNode client = await().orElseThrow().node();
    long lastWarningNs = System.nanoTime() - WARNING_INTERVAL_NS;
    for (ProxyVerdict verdict = client.verdict(); !verdict.isUsable(); verdict = client.verdict()) {
      if (verdict.kind() == ProxyVerdict.Kind.REFUSED) {
        throw new ConfigException(
            "MASQUE proxy " + client.authority() + " " + verdict + "; check --masque-auth");
      }
      String reason = "waiting for the MASQUE proxy " + client.authority() + ": " + verdict;
      onWait.accept(Optional.of(reason));
      if (verdict.kind() != ProxyVerdict.Kind.TRYING
          && System.nanoTime() - lastWarningNs >= WARNING_INTERVAL_NS) {
        lastWarningNs = System.nanoTime();
        log.warn(reason + "; retrying, and 'vexor doctor' with these options gives the fix");
      }
      Thread.sleep(POLL_INTERVAL);
    }
    blocksStartup = false;
    onWait.accept(Optional.empty());
  }

  /// Waits until the client has started and returns it. The client may not be connected yet.
  /// Returns empty if no proxy is enabled.
  ///
  /// @throws ConfigException if a setting is invalid, a local port cannot be opened, or the thread
  ///   is interrupted
  public Optional<ProxyUse> await() throws ConfigException {
    return startTask.isEmpty() ? Optional.empty() : Optional.of(awaitResult(startTask.get()));
  }

  private static ProxyUse awaitResult(FutureTask<ProxyUse> task) throws ConfigException {
    try {
      return task.get();
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      if (cause instanceof ConfigException) {
        throw new ConfigException(String.valueOf(cause.getMessage()), cause);
      }
      throw new IllegalStateException("cannot start the MASQUE client", cause);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConfigException("interrupted while connecting to the MASQUE proxy", e);
    }
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      await().ifPresent(ProxyUse::close);
    } catch (ConfigException _) {
      // The client failed to start, or the wait for it was interrupted, so it cannot be closed.
    }
  }
}
