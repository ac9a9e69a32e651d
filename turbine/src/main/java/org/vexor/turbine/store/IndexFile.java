package org.vexor.turbine.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.vexor.base.DurableFile;
import org.vexor.base.StoredFiles;

/// A file of 64-bit numbers in a ledger's `index` directory. These files are optional: one that is
/// missing, corrupt or of another version is ignored. The layout is little-endian:
///
/// ```
/// "VEXTABLE", u32 version, u32 CRC-32C of the values, u64 values
/// ```
final class IndexFile {
  static final String DIRECTORY = "index";

  private static final byte[] MAGIC = "VEXTABLE".getBytes(StandardCharsets.US_ASCII);
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 16;

  private final Path directory;
  private final Path path;

  IndexFile(Path ledger, String name) {
    directory = ledger.resolve(DIRECTORY);
    path = directory.resolve(name);
  }

  Optional<long[]> read() throws IOException {
    // Unlike opening it, this works while no file descriptor is free. Some files are polled.
    if (!exists()) {
      return Optional.empty();
    }
    byte[] bytes;
    try {
      bytes = Files.readAllBytes(path);
    } catch (NoSuchFileException _) {
      return Optional.empty();
    }
    ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    if (bytes.length < HEADER_BYTES
        || !Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)
        || in.position(MAGIC.length).getInt() != VERSION
        || in.getInt() != checksum(bytes)) {
      return Optional.empty();
    }
    long[] values = new long[in.remaining() / Long.BYTES];
    in.asLongBuffer().get(values);
    return Optional.of(values);
  }

  void write(long... values) throws IOException {
    byte[] bytes = new byte[HEADER_BYTES + values.length * Long.BYTES];
    ByteBuffer out = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    out.position(HEADER_BYTES).asLongBuffer().put(values);
    out.rewind().put(MAGIC).putInt(VERSION).putInt(checksum(bytes));
    DurableFile.createDirectories(directory);
    DurableFile.replace(path, bytes);
  }

  /// Deletes the file durably. Syncs even if it is gone, since an earlier call may have failed to.
  void delete() throws IOException {
    if (StoredFiles.exists(directory)) {
      Files.deleteIfExists(path);
      DurableFile.syncDirectory(directory);
    }
  }

  void renameTo(IndexFile target) throws IOException {
    DurableFile.move(path, target.path);
  }

  boolean exists() throws IOException {
    return StoredFiles.exists(path);
  }

  /// Moves the file, if it exists, to the `index` directory of another ledger.
  void moveTo(Path ledger) throws IOException {
    if (exists()) {
      Path target = DurableFile.createDirectories(ledger.resolve(DIRECTORY));
      DurableFile.move(path, target.resolve(path.getFileName()));
    }
  }

  private static int checksum(byte[] bytes) {
    var crc = new CRC32C();
    crc.update(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES);
    return (int) crc.getValue();
  }
}
