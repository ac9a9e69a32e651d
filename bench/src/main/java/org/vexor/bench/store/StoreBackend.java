package org.vexor.bench.store;

import java.io.IOException;
import java.nio.file.Path;

/// A size-limited shred store under test, which purges the oldest shreds.
interface StoreBackend extends AutoCloseable {
  /// Opens the store of this kind in a directory.
  static StoreBackend open(String kind, Path directory, long maxBytes) throws IOException {
    return switch (kind) {
      case "ring" -> new VexorBackend(directory, maxBytes);
      case "rocksdb" -> new RocksDbBackend(directory, maxBytes);
      default -> throw new IllegalArgumentException("neither ring nor rocksdb: " + kind);
    };
  }

  /// Adds a shred, and takes ownership of the array.
  void add(long slot, int index, byte[] shred) throws IOException;

  /// Makes the added shreds survive a SIGKILL.
  void commit() throws IOException;

  /// Returns whether a shred is stored.
  boolean has(long slot, int index) throws IOException;

  @Override
  void close() throws IOException;
}
