package org.vexor.turbine.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.vexor.solana.Hash;

/// Identifies the cluster for which a ledger is opened.
///
/// The [IndexFile] `genesis` holds a shred version and a genesis hash. The hash applies only to
/// that version, because earlier releases leave the file behind when they move a ledger aside.
///
/// @param shredVersion empty to accept any ledger
/// @param genesisHash empty if it is unknown
record ClusterIdentity(OptionalInt shredVersion, Optional<Hash> genesisHash) {
  static final String FILE_NAME = "genesis";

  private static final int HASH_LONGS = Hash.LENGTH / Long.BYTES;

  /// Returns the proof that a ledger belongs to another cluster, as a phrase that follows "the
  /// ledger". Returns empty if there is none, or the ledger has no shreds.
  Optional<String> findMismatch(StoreContent content) throws IOException {
    Set<Integer> versions = shredVersion.isPresent() ? content.shredVersions() : Set.of();
    if (versions.isEmpty()) {
      return Optional.empty();
    }
    if (!versions.contains(shredVersion.getAsInt())) {
      return Optional.of(
          "has shred version %d, but the cluster has %d"
              .formatted(versions.iterator().next(), shredVersion.getAsInt()));
    }
    Optional<Hash> recorded = readGenesisHash(content.directory());
    return recorded.isEmpty() || genesisHash.isEmpty() || recorded.equals(genesisHash)
        ? Optional.empty()
        : Optional.of(
            "has the genesis hash %s, but the RPC node has %s"
                .formatted(recorded.get(), genesisHash.get()));
  }

  private Optional<Hash> readGenesisHash(Path ledger) throws IOException {
    long[] values = new IndexFile(ledger, FILE_NAME).read().orElse(new long[0]);
    if (values.length != 1 + HASH_LONGS || values[0] != shredVersion.orElse(-1)) {
      return Optional.empty();
    }
    ByteBuffer hash = ByteBuffer.allocate(Hash.LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    hash.asLongBuffer().put(values, 1, HASH_LONGS);
    return Optional.of(Hash.of(hash.array()));
  }

  /// Records the genesis hash in a ledger that has stored shreds of this cluster. If the hash is
  /// unknown, deletes the recorded one, which no longer proves the origin of all shreds.
  void save(Path ledger) throws IOException {
    if (shredVersion.isEmpty() || genesisHash.equals(readGenesisHash(ledger))) {
      return;
    }
    var file = new IndexFile(ledger, FILE_NAME);
    if (genesisHash.isEmpty()) {
      file.delete();
    } else {
      long[] values = new long[1 + HASH_LONGS];
      values[0] = shredVersion.getAsInt();
      ByteBuffer.wrap(genesisHash.get().bytes())
          .order(ByteOrder.LITTLE_ENDIAN)
          .asLongBuffer()
          .get(values, 1, HASH_LONGS);
      file.write(values);
    }
  }
}
