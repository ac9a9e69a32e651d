package org.vexor.runtime.cluster;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.Endpoint;
import org.vexor.solana.cluster.AddressSpace;

/// Queries the entrypoints again, to notice a cluster restart, a new public address or new DNS
/// records: once a minute, and more often while gossip or turbine is silent. Not thread-safe.
final class EntrypointMonitor {
  private static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(60);
  private static final long SILENT_PERIOD_NS = TimeUnit.SECONDS.toNanos(15);

  /// What one query found.
  ///
  /// @param entrypoints their current addresses; empty if no name resolves
  /// @param address the public address, if it changed
  /// @param shredVersion the cluster's version, if it changed
  record Changes(
      List<Endpoint> entrypoints, Optional<Endpoint> address, OptionalInt shredVersion) {}

  private final Supplier<Entrypoints.Survey> query;
  private final Executor executor;
  private @Nullable CompletableFuture<Entrypoints.Survey> pending;
  private long queriedNs;

  EntrypointMonitor(Supplier<Entrypoints.Survey> query, Executor executor, long nowNs) {
    this.query = query;
    this.executor = executor;
    this.queriedNs = nowNs;
  }

  /// Starts a query if one is due, and returns the result of one that has finished. Does not block.
  Optional<Changes> poll(JoinPlan plan, boolean isSilent, long nowNs) {
    if (pending == null && nowNs - queriedNs >= (isSilent ? SILENT_PERIOD_NS : PERIOD_NS)) {
      queriedNs = nowNs;
      pending = CompletableFuture.supplyAsync(query, executor);
    }
    CompletableFuture<Entrypoints.Survey> finished = pending;
    if (finished == null || !finished.isDone()) {
      return Optional.empty();
    }
    pending = null;
    Entrypoints.Survey survey = finished.join();
    Endpoint current = plan.publicAddress().withPort(0);
    List<Endpoint> seen =
        survey.addresses().stream()
            .filter(
                address ->
                    address.isIpv4() == current.isIpv4() && isPublic(address) == isPublic(current))
            .distinct()
            .toList();
    // IP echo responses are not authenticated, so a new shred version is ignored while the node
    // still receives traffic.
    return Optional.of(
        new Changes(
            survey.resolved(),
            seen.size() == 1 && !seen.contains(current)
                ? Optional.of(seen.getFirst())
                : Optional.empty(),
            survey.shredVersion().stream()
                .filter(version -> isSilent && version != plan.shredVersion())
                .findFirst()));
  }

  /// Whether an address is globally routable. An entrypoint in the local network sees a private
  /// address, which must not replace a public one.
  private static boolean isPublic(Endpoint address) {
    return AddressSpace.GLOBAL.contains(address.high(), address.low());
  }
}
