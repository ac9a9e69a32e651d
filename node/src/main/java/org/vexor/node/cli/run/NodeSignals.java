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

/// Stops a node on SIGINT or SIGTERM. While the node still waits for its cluster there is nothing
/// to save, and a signal just ends the process.
public final class NodeSignals implements AutoCloseable {
  private final Duration extraShutdownTime;
  private final CompletableFuture<Void> stopRequested = new CompletableFuture<>();
  private Optional<StopSignal> signal = Optional.empty();

  /// Creates the signal handling for one node.
  ///
  /// @param extraShutdownTime added to the default shutdown timeout, which runs from the signal
  ///   until [#close]
  public NodeSignals(Duration extraShutdownTime) {
    this.extraShutdownTime = extraShutdownTime;
  }

  /// Installs the handlers when the node is about to open its ports.
  public Service service() {
    return new Service() {
      @Override
      public void prepare(NodeContext node) {
        signal =
            Optional.of(StopSignal.install(() -> stopRequested.complete(null), extraShutdownTime));
      }
    };
  }

  /// Waits for a signal.
  ///
  /// @throws NodeFailure if the node fails first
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
    signal.ifPresent(StopSignal::finished);
  }
}
