package org.vexor.tpu.landing;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.vexor.base.BoundedMaps;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.SignatureStatus;

/// Caches signature statuses from the RPC node. [StatusPoller] and the callers of
/// [SendTransactionService#statuses] share it, so that each signature is requested about once per
/// slot. Thread-safe; no lock is held during a request.
final class StatusCache {
  private static final int CAPACITY = 1 << 15;

  /// The maximum age of a non-finalized status that [#peek] returns. An older status may refer to a
  /// fork that has been dropped since.
  private static final long MAX_STALE_NS = 3_000_000_000L;

  private final ClusterRpc rpc;
  private final RecentBlocks recentBlocks;
  private final LongSupplier clockNs;
  private final LongSupplier slotDurationNs;
  private final Map<Signature, Entry> entries = BoundedMaps.lru(CAPACITY);

  /// A cached result: the status, if the RPC node had one, and the slot that the node had reached
  /// when it responded.
  private record Entry(Optional<SignatureStatus> status, long contextSlot, long fetchedNs) {
    boolean isFinalized() {
      return status.filter(candidate -> candidate.commitment().equals("finalized")).isPresent();
    }
  }

  StatusCache(
      ClusterRpc rpc,
      RecentBlocks recentBlocks,
      LongSupplier clockNs,
      LongSupplier slotDurationNs) {
    this.rpc = rpc;
    this.recentBlocks = recentBlocks;
    this.clockNs = clockNs;
    this.slotDurationNs = slotDurationNs;
  }

  /// Returns the statuses of transactions. The result's slot is a slot at which all of the returned
  /// statuses hold, although they may have been fetched at different context slots.
  ///
  /// @param searchHistory whether a signature without a recent status is looked up in the RPC
  ///   node's transaction history
  ClusterRpc.Statuses get(List<Signature> signatures, boolean searchHistory) throws RpcException {
    return get(signatures, searchHistory, /* isOneResponse= */ false);
  }

  /// Like [#get], but all null statuses come from one new response. Another null may be from a node
  /// that is further ahead, whose status cache no longer covers the result's slot. The result
  /// therefore ends at the first signature that did not fit into the request.
  ClusterRpc.Statuses refresh(List<Signature> signatures, boolean searchHistory)
      throws RpcException {
    return get(signatures, searchHistory, /* isOneResponse= */ true);
  }

  private ClusterRpc.Statuses get(
      List<Signature> signatures, boolean searchHistory, boolean isOneResponse)
      throws RpcException {
    // The maximum age is less than a slot, so that polling once per slot always refreshes the
    // entries.
    long maxAgeNs = slotDurationNs.getAsLong() * 3 / 4;
    Map<Signature, Entry> entriesBySignature = new HashMap<>();
    List<Signature> signaturesToFetch = new ArrayList<>();
    for (Signature signature : new LinkedHashSet<>(signatures)) {
      lookUp(signature, maxAgeNs)
          .filter(entry -> !(isOneResponse || searchHistory) || entry.status().isPresent())
          .ifPresentOrElse(
              entry -> entriesBySignature.put(signature, entry),
              () -> signaturesToFetch.add(signature));
    }
    if (!signaturesToFetch.isEmpty()) {
      ClusterRpc.Statuses response =
          isOneResponse
              ? rpc.firstStatuses(signaturesToFetch, searchHistory)
              : rpc.signatureStatuses(signaturesToFetch, searchHistory);
      long nowNs = clockNs.getAsLong();
      synchronized (entries) {
        for (int i = 0; i < response.values().size(); i++) {
          var entry = new Entry(response.values().get(i), response.slot(), nowNs);
          entriesBySignature.put(signaturesToFetch.get(i), entry);
          entries.put(signaturesToFetch.get(i), entry);
        }
      }
    }
    // Use the lowest context slot. A finalized status also holds at every later slot, so it is left
    // out of the minimum.
    long resultSlot =
        entriesBySignature.values().stream()
            .filter(entry -> !entry.isFinalized())
            .mapToLong(Entry::contextSlot)
            .min()
            .orElseGet(
                () ->
                    entriesBySignature.values().stream()
                        .mapToLong(Entry::contextSlot)
                        .max()
                        .orElse(0));
    List<Optional<SignatureStatus>> statuses = new ArrayList<>();
    for (Signature signature : signatures) {
      Entry entry = entriesBySignature.get(signature);
      if (entry == null) {
        break;
      }
      Optional<SignatureStatus> status = entry.status();
      if (status.filter(this::isOnDeadFork).isPresent()) {
        // The RPC node is on a dead fork, so its response is valid only up to the slot before this
        // status.
        resultSlot = Math.min(resultSlot, status.get().slot() - 1);
        status = Optional.empty();
      }
      statuses.add(status);
    }
    return new ClusterRpc.Statuses(resultSlot, statuses);
  }

  /// Returns a cached status that is recent or finalized, without making a request.
  Optional<SignatureStatus> peek(Signature signature) {
    return lookUp(signature, MAX_STALE_NS)
        .flatMap(Entry::status)
        .filter(candidate -> !isOnDeadFork(candidate));
  }

  private boolean isOnDeadFork(SignatureStatus status) {
    return status.commitment().equals("processed") && recentBlocks.isSkipped(status.slot());
  }

  private Optional<Entry> lookUp(Signature signature, long maxAgeNs) {
    long nowNs = clockNs.getAsLong();
    synchronized (entries) {
      return Optional.ofNullable(entries.get(signature))
          .filter(entry -> entry.isFinalized() || nowNs - entry.fetchedNs() < maxAgeNs);
    }
  }
}
