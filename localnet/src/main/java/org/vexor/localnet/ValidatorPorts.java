package org.vexor.localnet;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// The vote and TPU ports of all nodes.
record ValidatorPorts(ConsensusDriver consensus, Optional<TpuPorts> tpu) {
  /// Opens the ports. QUIC is slow to load, so it gets a new thread; a pooled one might be in
  /// another network namespace.
  static CompletableFuture<ValidatorPorts> open(LocalnetContext context) {
    return context.options().byQuic()
        ? CompletableFuture.supplyAsync(
            () -> openAll(context), Thread.ofPlatform().name("localnet-ports")::start)
        : CompletableFuture.completedFuture(openAll(context));
  }

  private static ValidatorPorts openAll(LocalnetContext context) {
    return new ValidatorPorts(
        ConsensusDriver.of(context),
        context.options().byQuic()
            ? Optional.of(new TpuPorts(context.cluster(), context.engines(), context.leaderPools()))
            : Optional.empty());
  }

  /// Waits until the ports are open.
  ///
  /// @throws org.vexor.packet.PortException if a port could not be opened
  static ValidatorPorts await(CompletableFuture<ValidatorPorts> pending) {
    try {
      return pending.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
