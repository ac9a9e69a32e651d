package org.vexor.runtime;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apiguardian.api.API;
import org.vexor.packet.PortException;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ConfigException;

/// A node that follows a Solana cluster: gossip, TVU, repair, verified finality and a ledger.
/// Thread-safe, except for [#doWork].
///
/// ```
/// NodeConfig config = NodeConfig.builder().entrypoint(address).rpc(url).listener(listener).build();
/// try (VexorNode node = VexorNode.start(config)) {
///   node.termination().join(); // throws if a service fails
/// }
/// ```
@API(status = API.Status.STABLE)
public final class VexorNode implements AutoCloseable {
  private final NodeContext context;
  private final boolean hasThreads;
  private final CompletableFuture<Void> termination = new CompletableFuture<>();
  private final AtomicBoolean isClosed = new AtomicBoolean();

  private VexorNode(NodeConfig config, boolean hasThreads) {
    context = new NodeContext(config);
    this.hasThreads = hasThreads;
    var _ = context.supervisor().failure().thenAccept(termination::completeExceptionally);
  }

  /// Starts a node on its own daemon threads. Waits while the RPC node or the entrypoints are down.
  ///
  /// @throws ConfigException if a port cannot be bound, or the configuration does not fit the
  ///   cluster
  public static VexorNode start(NodeConfig config) throws ConfigException, InterruptedException {
    return open(config, true);
  }

  /// Starts a node without threads, which the caller drives with [#doWork].
  public static VexorNode startEmbedded(NodeConfig config)
      throws ConfigException, InterruptedException {
    return open(config, false);
  }

  private static VexorNode open(NodeConfig config, boolean hasThreads)
      throws ConfigException, InterruptedException {
    var node = new VexorNode(config, hasThreads);
    try {
      node.assemble();
      return node;
    } catch (PortException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    } finally {
      if (!node.context.isRunning) {
        node.close();
      }
    }
  }

  private void assemble() throws ConfigException, InterruptedException {
    new NodeAssembly(context).assemble(hasThreads);
    context.isRunning = true;
    if (hasThreads) {
      context.supervisor().start();
    }
  }

  /// Runs one duty cycle of every service of a node from [#startEmbedded].
  ///
  /// @return the amount of work done; 0 if the node is idle
  public int doWork() {
    if (hasThreads) {
      throw new IllegalStateException("this node runs on its own threads; use startEmbedded");
    }
    return context.supervisor().doWork();
  }

  /// Completes when the node is closed, or exceptionally with a
  /// [org.vexor.runtime.supervisor.NodeFailure] when it fails. A failed node must still be closed.
  public CompletableFuture<Void> termination() {
    return termination.copy();
  }

  /// The status rows of all components.
  public List<ComponentStatus> status() {
    return context.status();
  }

  /// Calls [#notReadyReason].
  ///
  /// @deprecated renamed to [#notReadyReason]
  @Deprecated(since = "0.2.0")
  public Optional<String> obstacle() {
    return notReadyReason();
  }

  /// Why the node is not ready; empty while it keeps up with its cluster.
  public Optional<String> notReadyReason() {
    return context.notReadyReason();
  }

  /// The node's components.
  public NodeContext context() {
    return context;
  }

  /// Stops all threads, writes what is pending and closes all ports.
  @Override
  public void close() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    boolean wasRunning = context.isRunning;
    context.isRunning = false;
    context.supervisor().close();
    if (wasRunning) {
      context.watch().logSummary();
    }
    for (Service service : context.services.reversed()) {
      try {
        service.close();
      } catch (RuntimeException e) {
        context.log().warn("cannot close " + service.getClass().getSimpleName() + ": " + e);
      }
    }
    termination.complete(null);
  }
}
