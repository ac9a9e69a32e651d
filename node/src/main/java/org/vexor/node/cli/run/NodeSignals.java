package org.vexor.node.cli.run;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.vexor.node.process.StopSignal;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.Service;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.supervisor.NodeFailure;

/// Lets the main thread wait for SIGINT or SIGTERM, so that it can shut a node down cleanly. The
/// signal handlers are installed only when the node is about to open its ports. Before that, while
/// the node waits for its cluster, there is no state to save, and a signal terminates the process
/// immediately.
public final class NodeSignals implements AutoCloseable {
  private final Duration extraShutdownTime;
  private final CompletableFuture<Void> stopRequested = new CompletableFuture<>();

  /// The signal handlers; empty until they are installed.
  private Optional<StopSignal> stopSignal = Optional.empty();

  /// The thread in [#start], if a signal should interrupt it. Guarded by `this`.
  private Optional<Thread> startingThread = Optional.empty();

  /// Creates the signal handling for one node.
  ///
  /// @param extraShutdownTime extends the default shutdown timeout, which is how long the process
  ///   waits for [#close] after a signal
  public NodeSignals(Duration extraShutdownTime) {
    this.extraShutdownTime = extraShutdownTime;
  }

  /// Returns a service that installs the signal handlers when the node prepares its services, just
  /// before it opens its ports.
  public Service service() {
    return new Service() {
      @Override
      public void prepare(NodeContext node) {
        stopSignal = Optional.of(StopSignal.install(NodeSignals.this::onSignal, extraShutdownTime));
      }
    };
  }

  private synchronized void onSignal() {
    stopRequested.complete(null);
    startingThread.ifPresent(Thread::interrupt);
  }

  /// Starts a node. If it has bound ports, for which it can wait indefinitely, a signal interrupts
  /// the start, and the result is empty.
  Optional<VexorNode> start(NodeConfig config, boolean hasBoundPorts)
      throws ConfigException, InterruptedException {
    synchronized (this) {
      startingThread = Optional.of(Thread.currentThread()).filter(_ -> hasBoundPorts);
    }
    try {
      return Optional.of(VexorNode.start(config));
    } catch (ConfigException | InterruptedException e) {
      if (hasBoundPorts && stopRequested.isDone()) {
        return Optional.empty();
      }
      throw e;
    } finally {
      synchronized (this) {
        startingThread = Optional.empty();
        boolean _ = stopRequested.isDone() && Thread.interrupted();
      }
    }
  }

  /// Blocks until a signal arrives or the node terminates.
  ///
  /// @throws NodeFailure if the node fails before a signal arrives
  public void await(VexorNode node) {
    try {
      CompletableFuture.anyOf(stopRequested, node.termination()).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof NodeFailure failure ? failure : e;
    }
  }

  /// Marks the shutdown as finished, which lets the process exit.
  @Override
  public void close() {
    stopSignal.ifPresent(StopSignal::markFinished);
  }
}
