package org.vexor.runtime.table;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.vexor.base.DurableFile;
import org.vexor.base.StoredFiles;
import org.vexor.solana.Pubkey;

/// Saves the address lookup table cache to a file, so that it survives restarts. The file has a
/// header, followed by one record per table; integers are big-endian. Not thread-safe.
///
/// ```
/// header   "VEXALT02", u32 shred version, u32 table count
/// table    32-byte key, u8 1 if an RPC node returned it as finalized, u16 size of the addresses
///          in bytes, addresses, u32 CRC-32C of all preceding bytes of the file
/// ```
///
/// Version 1, "VEXALT01", has no finalized flag. A table without the flag may be wrong, and is not
/// loaded.
public final class TableFile {
  /// The ASCII text "VEXALT02".
  private static final long MAGIC = 0x564558414c543032L;

  private static final long MAGIC_V1 = MAGIC - 1;

  private final Path path;
  private final int shredVersion;
  private final LookupTableResolver tables;
  private long savedRevision;

  public TableFile(Path directory, int shredVersion, LookupTableResolver tables) {
    path = directory.resolve("lookup-tables.cache");
    this.shredVersion = shredVersion;
    this.tables = tables;
  }

  /// Fills the cache from the file. Does nothing if the file is absent, has another format, or has
  /// the shred version of another cluster.
  ///
  /// @throws IOException if the file is damaged; the tables before the damage are still loaded
  public void load() throws IOException {
    if (!StoredFiles.exists(path)) {
      return;
    }
    var crc = new CRC32C();
    try (var in =
        new DataInputStream(
            new CheckedInputStream(new BufferedInputStream(Files.newInputStream(path)), crc))) {
      long magic = in.readLong();
      if ((magic != MAGIC && magic != MAGIC_V1) || in.readInt() != shredVersion) {
        return;
      }
      for (int remaining = in.readInt(); remaining > 0; remaining--) {
        byte[] key = in.readNBytes(Pubkey.LENGTH);
        boolean isFinalized = magic == MAGIC && in.readBoolean();
        byte[] addresses = in.readNBytes(in.readUnsignedShort());
        if ((int) crc.getValue() != in.readInt()) {
          throw new IOException(path + ": checksum mismatch");
        }
        if (isFinalized) {
          tables.restore(Pubkey.of(key), addresses);
        }
      }
    }
    savedRevision = tables.revision();
  }

  /// Replaces the file if the cache has changed since the last load or save.
  public void save() throws IOException {
    long revision = tables.revision();
    if (revision == savedRevision) {
      return;
    }
    Map<Pubkey, byte[]> snapshot = tables.snapshot();
    DurableFile.replace(
        path,
        file -> {
          var crc = new CRC32C();
          var out = new DataOutputStream(new CheckedOutputStream(file, crc));
          out.writeLong(MAGIC);
          out.writeInt(shredVersion);
          out.writeInt(snapshot.size());
          for (Map.Entry<Pubkey, byte[]> table : snapshot.entrySet()) {
            out.write(table.getKey().bytes());
            out.writeBoolean(true);
            out.writeShort(table.getValue().length);
            out.write(table.getValue());
            out.writeInt((int) crc.getValue());
          }
        });
    savedRevision = revision;
  }
}
