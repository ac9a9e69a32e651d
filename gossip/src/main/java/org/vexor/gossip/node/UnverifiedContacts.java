package org.vexor.gossip.node;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.vexor.base.BoundedMaps;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.table.CrdsTable;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;

/// Tracks the contact infos that have a TVU on one IP address, and whose owners do not answer this
/// node's pings. Validators may hold them nevertheless: Agave does not answer a private address,
/// such as a container's, and keeps a stopped staked node for 48 hours. They are kept outside the
/// table, so they are never relayed. Confined to the gossip thread, except for methods marked
/// thread-safe.
public final class UnverifiedContacts {
  private static final int CAPACITY = 64;

  /// Agave's timeout for unstaked nodes, which is twice the interval at which a node signs a new
  /// contact info.
  private static final long ACTIVE_TIMEOUT_MS = 15_000;

  /// The clock skew that gossip tolerates.
  private static final long MAX_CLOCK_SKEW_MS = 15_000;

  /// A tracked node.
  ///
  /// @param isActive whether the contact info was renewed in the last 15 s; if not, its owner is a
  ///   staked node that has stopped
  public record Contact(ContactInfo info, boolean isActive) {}

  private record Entry(ContactInfo info, long renewedMs) {}

  private final Map<Pubkey, Entry> entries = BoundedMaps.fifo(CAPACITY);
  private volatile Optional<Endpoint> watched = Optional.empty();
  private volatile List<Contact> snapshot = List.of();

  /// Selects the IP address. Nothing is tracked before the first call. Thread-safe.
  public void watch(Endpoint address) {
    watched = Optional.of(address);
  }

  /// Returns the contacts as of the last [#purge]. Thread-safe.
  public List<Contact> snapshot() {
    return snapshot;
  }

  /// Records a validly signed contact info that a verified peer relayed. One with another TVU
  /// address only replaces its owner's earlier one.
  public void onRelayed(ContactInfo info, long nowMs, long unixMs) {
    Entry known = entries.get(info.owner());
    if (known == null ? isOnWatchedAddress(info) : info.compareAge(known.info()) > 0) {
      long minAgeMs = Math.max(0, unixMs - info.wallclockMs() - MAX_CLOCK_SKEW_MS);
      entries.put(info.owner(), new Entry(info, nowMs - minAgeMs));
    }
  }

  /// Removes the entries that have expired or that `table` has superseded, and takes a snapshot.
  public void purge(CrdsTable table, long nowMs) {
    entries
        .values()
        .removeIf(
            entry ->
                nowMs - entry.renewedMs() > table.timeoutMs(entry.info().owner())
                    || table
                        .contact(entry.info().owner())
                        .filter(stored -> stored.compareAge(entry.info()) >= 0)
                        .isPresent());
    snapshot =
        entries.values().stream()
            .filter(entry -> isOnWatchedAddress(entry.info()))
            .map(entry -> new Contact(entry.info(), nowMs - entry.renewedMs() <= ACTIVE_TIMEOUT_MS))
            .filter(each -> each.isActive() || table.stakes().lamports(each.info().owner()) > 0)
            .toList();
  }

  private boolean isOnWatchedAddress(ContactInfo info) {
    return info.socket(SocketKey.TVU)
        .flatMap(tvu -> watched.filter(own -> own.high() == tvu.high() && own.low() == tvu.low()))
        .isPresent();
  }
}
