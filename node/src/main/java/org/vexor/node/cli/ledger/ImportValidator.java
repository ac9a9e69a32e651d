package org.vexor.node.cli.ledger;

import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.vexor.runtime.status.ConfigException;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.SignedRoots;
import org.vexor.turbine.store.StoreContent;

/// Checks that the shreds of an import are consistent with each other and with the ledger: they
/// must have its shred version, and the Merkle proofs of an FEC set must agree. All shreds pass
/// [#check] before the first is stored. Only the roots of recent slots are cached. Not thread-safe.
final class ImportValidator {
  /// The number of slots and roots, at about 200 bytes each, from which a new slot clears the
  /// cache.
  private static final int MAX_CACHE_ENTRIES = 16_384;

  private record SetKey(long slot, int fecSetIndex) {}

  private final ShredStore store;
  private final Set<Integer> versions;
  private final Set<SetKey> alteredSets = new HashSet<>();
  private final Set<Long> cachedSlots = new HashSet<>();
  private SignedRoots roots = new SignedRoots();
  private long highestEvictedSlot = -1;

  /// Whether a slot may have recurred after its eviction, so that [#check] has not compared all of
  /// its shreds. An export is in slot order, and never causes this.
  private boolean needsSecondCheck;

  /// @throws ConfigException if imported shreds would keep a node from restoring its ledger
  ImportValidator(ShredStore store) throws IOException, ConfigException {
    this.store = store;
    StoreContent content = store.content();
    versions = new TreeSet<>(content.shredVersions());
    if (versions.isEmpty() && ShredStore.sizeOf(content.directory()) > content.bytes()) {
      throw new ConfigException(
          content.directory()
              + ": nothing was imported: the ledger is set aside in other-cluster; start the node"
              + " on its cluster to restore it, or import into another directory");
    }
  }

  /// Returns why the import must be refused because of this shred, or empty.
  Optional<String> check(ShredView shred) throws IOException {
    if (versions.isEmpty()) {
      versions.add(shred.version());
    }
    if (!versions.contains(shred.version())) {
      return Optional.of(
          ("slot %d has shred version %d, but the ledger or the preceding shreds have %d; use one"
                  + " ledger per cluster")
              .formatted(shred.slot(), shred.version(), versions.iterator().next()));
    }
    compareRoot(shred);
    return Optional.empty();
  }

  /// Returns whether a checked shred may be stored now. If the proofs of an FEC set disagree, it is
  /// unknown which shreds are altered, so none may.
  boolean admits(ShredView shred) throws IOException {
    if (needsSecondCheck) {
      compareRoot(shred); // now also with the shreds that the import has stored
    }
    return !alteredSets.contains(new SetKey(shred.slot(), shred.fecSetIndex()));
  }

  /// Returns the slots of the FEC sets whose proofs disagree, in ascending order.
  List<Long> alteredSlots() {
    return alteredSets.stream().map(SetKey::slot).distinct().sorted().toList();
  }

  private void compareRoot(ShredView shred) throws IOException {
    if (!cachedSlots.contains(shred.slot())) {
      if (cachedSlots.size() + roots.size() >= MAX_CACHE_ENTRIES) {
        store.commit(); // so that the evicted slots can be read back
        highestEvictedSlot = Math.max(highestEvictedSlot, Collections.max(cachedSlots));
        cachedSlots.clear();
        roots = new SignedRoots();
      }
      needsSecondCheck |= shred.slot() <= highestEvictedSlot;
      cachedSlots.add(shred.slot());
      // `ledger verify` reports damage among the stored shreds.
      boolean _ = roots.addAll(store.content().currentShreds(shred.slot()));
    }
    if (!roots.add(shred)) {
      alteredSets.add(new SetKey(shred.slot(), shred.fecSetIndex()));
    }
  }
}
