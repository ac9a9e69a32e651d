package org.vexor.node.cli.ledger;

import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.vexor.runtime.status.ConfigException;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.SignedRoots;
import org.vexor.turbine.store.StoreContent;

/// Checks that the shreds of an import are consistent with each other and with the ledger: they
/// must have its shred version, and valid Merkle proofs. Not thread-safe.
final class ImportValidator {
  private final StoreContent content;
  private final Set<Integer> versions;
  private final SignedRoots roots = new SignedRoots();
  private final Set<Long> loadedSlots = new HashSet<>();

  /// @throws ConfigException if imported shreds would keep a node from restoring its ledger
  ImportValidator(StoreContent content) throws IOException, ConfigException {
    this.content = content;
    versions = new TreeSet<>(content.shredVersions());
    if (versions.isEmpty() && ShredStore.sizeOf(content.directory()) > content.bytes()) {
      throw new ConfigException(
          content.directory()
              + ": nothing was imported: the ledger is set aside in other-cluster; start the node"
              + " on its cluster to restore it, or import into another directory");
    }
  }

  /// Returns why the import must be refused because of this shred, or empty if it is consistent.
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
    if (loadedSlots.add(shred.slot())) {
      // `ledger verify` reports damage among the stored shreds.
      boolean _ = roots.addAll(content.currentShreds(shred.slot()));
    }
    return roots.add(shred)
        ? Optional.empty()
        : Optional.of(
            ("slot %d, FEC set %d: shreds with one signature have different Merkle roots, so one is"
                    + " altered; check the ledger with 'vexor ledger verify', or use another capture")
                .formatted(shred.slot(), shred.fecSetIndex()));
  }
}
