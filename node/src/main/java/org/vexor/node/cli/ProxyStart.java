package org.vexor.node.cli;

import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.vexor.gateway.masque.MasqueConfig;
import org.vexor.gateway.masque.ProxyUse;
import org.vexor.gateway.outbound.OutboundRouter;
import org.vexor.solana.crypto.Keypair;

/// A proxy that is started and connected to while the rest of a program starts: in a young JVM most
/// of the way to a proxy is the loading of code. One thread begins, awaits and closes.
final class ProxyStart implements AutoCloseable {
  private final boolean bound;
  private final Optional<FutureTask<ProxyUse>> starting;
  private boolean closed;

  private ProxyStart(boolean bound, Optional<FutureTask<ProxyUse>> starting) {
    this.bound = bound;
    this.starting = starting;
  }

  /// Makes the proxy a route for outbound TCP.
  static void route(MasqueConfig config, Future<ProxyUse> started) {
    OutboundRouter.installed()
        .ifPresent(
            router -> router.useTunnel(started, config.policy() == MasqueConfig.Policy.REQUIRE));
  }

  /// Begins, where a proxy is asked for.
  ///
  /// @param identity that the proxy may see
  /// @throws UserException when the options are wrong
  static ProxyStart begin(MasqueOptions options, Optional<Keypair> identity, PrintWriter messages)
      throws UserException {
    Optional<MasqueConfig> wanted = options.wanted();
    var start =
        new ProxyStart(
            wanted.filter(config -> config.policy() == MasqueConfig.Policy.BIND).isPresent(),
            wanted.map(
                config -> new FutureTask<>(() -> MasqueOptions.start(config, identity, messages))));
    start.starting.ifPresent(task -> route(wanted.orElseThrow(), task));
    start.starting.ifPresent(task -> Thread.ofPlatform().daemon().name("masque-start").start(task));
    return start;
  }

  /// Whether others are to reach the node by the proxy's ports.
  boolean isBound() {
    return bound;
  }

  /// Waits until it is started, and verified where it is required. Empty where none is asked for.
  ///
  /// @throws UserException when something is wrong, or the proxy is required and cannot be used
  Optional<ProxyUse> await() throws UserException {
    return starting.isEmpty() ? Optional.empty() : Optional.of(result(starting.get()));
  }

  private static ProxyUse result(FutureTask<ProxyUse> task) throws UserException {
    try {
      return task.get();
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      if (cause instanceof UserException) {
        throw new UserException(String.valueOf(cause.getMessage()), cause);
      }
      throw new IllegalStateException("cannot start the MASQUE client", cause);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UserException("interrupted while connecting to the MASQUE proxy", e);
    }
  }

  /// Closes it, if it came up.
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      await().ifPresent(ProxyUse::close);
    } catch (UserException _) {
      // It did not come up; whoever waited for it was told why.
    }
  }
}
