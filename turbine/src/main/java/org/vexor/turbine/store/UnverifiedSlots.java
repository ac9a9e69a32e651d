package org.vexor.turbine.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.vexor.base.DurableFile;
import org.vexor.base.internal.StoredFiles;

/// The inclusive range of the slots in which a ledger may hold unverified shreds.
record UnverifiedSlots(long first, long last) {
  static final String FILE_NAME = "unverified";
  static final UnverifiedSlots NONE = new UnverifiedSlots(Long.MAX_VALUE, Long.MIN_VALUE);

  private static final int VERSION = 1;
  private static final int BYTES = Integer.BYTES + 2 * Long.BYTES;

  /// Reads a ledger's range. A file of another size or version covers all slots.
  static UnverifiedSlots read(Path ledger) throws IOException {
    Path file = ledger.resolve(FILE_NAME);
    if (!StoredFiles.exists(file)) {
      return NONE;
    }
    ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    return in.remaining() == BYTES && in.getInt() == VERSION
        ? new UnverifiedSlots(in.getLong(), in.getLong())
        : new UnverifiedSlots(0, Long.MAX_VALUE);
  }

  private ByteBuffer encode() {
    ByteBuffer out = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
    return out.putInt(VERSION).putLong(first).putLong(last).flip();
  }

  boolean contains(long slot) {
    return first <= slot && slot <= last;
  }

  UnverifiedSlots including(long slot) {
    return contains(slot) ? this : new UnverifiedSlots(Math.min(first, slot), Math.max(last, slot));
  }

  /// Writes the file in place, so that a full disk does not prevent an update.
  void write(Path ledger) throws IOException {
    Path path = ledger.resolve(FILE_NAME);
    try (var out = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      ByteBuffer bytes = encode();
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
      out.truncate(bytes.limit()).force(false);
    }
    DurableFile.syncDirectory(ledger);
  }
}
