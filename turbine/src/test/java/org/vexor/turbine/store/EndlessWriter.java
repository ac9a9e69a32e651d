package org.vexor.turbine.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import org.vexor.turbine.fec.SetMaker;
import org.vexor.turbine.shred.ShredLayout;

/// A child process for tests that writes slots to a ledger until it is killed. It prints each slot
/// number after committing the slot.
final class EndlessWriter {
  /// Options with small segment files, so that the process may also be killed while it switches to
  /// a new one.
  static final StoreOptions OPTIONS =
      new StoreOptions(1 << 30, StoreOptions.ofBytes(1 << 30).maxAge(), 64 << 10);

  private static final List<byte[]> SHREDS = new SetMaker(0, 1, 1).block(List.of(new byte[100]));

  private EndlessWriter() {}

  /// Writes until it is killed.
  ///
  /// @param args the directory and the first slot
  public static void main(String[] args) throws IOException {
    try (ShredStore store = ShredStore.open(Path.of(args[0]), OPTIONS)) {
      for (long slot = Long.parseLong(args[1]); slot >= 0; slot++) {
        for (int i = 0; i < shredCount(slot); i++) {
          byte[] shred = shred(slot, i);
          store.append(slot, shred, 0, shred.length);
        }
        store.commit();
        System.out.println(slot + ";");
      }
    }
  }

  /// Returns the number of shreds that this process writes for a slot.
  static int shredCount(long slot) {
    return (int) (slot * 7 % SHREDS.size()) + 1;
  }

  static byte[] shred(long slot, int index) {
    byte[] shred = SHREDS.get(index).clone();
    ByteBuffer.wrap(shred).order(ByteOrder.LITTLE_ENDIAN).putLong(ShredLayout.SLOT_OFFSET, slot);
    // The new slot invalidates the Merkle proof, so no two shreds may share a signature.
    ByteBuffer.wrap(shred).putInt(index);
    return shred;
  }
}
