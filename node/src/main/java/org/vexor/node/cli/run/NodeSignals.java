package org.vexor.node.cli.run;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.vexor.node.process.StopSignal;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.Service;
import org.vexor.runtime.VexorNode;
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
        stopSignal =
            Optional.of(StopSignal.install(() -> stopRequested.complete(null), extraShutdownTime));
      }
    };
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
