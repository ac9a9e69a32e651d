package org.vexor.node;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.turbine.shredder.Shredder;

/// A generated capture file for `vexor shreds replay`. Each shred in the file is preceded by its
/// length as a little-endian u32.
///
/// @param shreds the number of shreds in the file
/// @param leader the public key that signed the shreds, in base58
public record GeneratedCapture(Path file, long shreds, String leader) {
  /// The shred version of the generated shreds.
  public static final int VERSION = 7;

  /// The number of empty entries per slot, chosen so that a slot needs three FEC sets.
  private static final int ENTRIES_PER_SLOT = 1666;

  /// The encoded size of an entry without transactions: the hash count, the hash and the
  /// transaction count. The generated entries leave all three at zero.
  private static final int EMPTY_ENTRY_BYTES = 48;

  /// Writes `slots` consecutive slots of three FEC sets each, starting at slot 100.
  public static GeneratedCapture write(Path file, int slots) throws IOException {
    Keypair leader = Keypair.fromSeed(new byte[32]);
    var shredder = new Shredder(new Ed25519Signer(leader)::sign, VERSION);
    byte[] entryBatch =
        ByteBuffer.allocate(Long.BYTES + ENTRIES_PER_SLOT * EMPTY_ENTRY_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putLong(ENTRIES_PER_SLOT)
            .array();

    var shredCount = new long[1];
    try (var out = new BufferedOutputStream(Files.newOutputStream(file))) {
      for (long slot = 100; slot < 100 + slots; slot++) {
        shredder.startSlot(slot, slot - 1, new byte[32]);
        shredder.shred(
            entryBatch,
            0,
            entryBatch.length,
            /* referenceTick= */ 1,
            /* lastInSlot= */ true,
            (bytes, offset, length) -> {
              shredCount[0]++;
              append(out, bytes, offset, length);
            });
      }
    }
    return new GeneratedCapture(file, shredCount[0], leader.publicKey().toString());
  }

  private static void append(OutputStream out, byte[] bytes, int offset, int length) {
    try {
      out.write(
          ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN).putInt(length).array());
      out.write(bytes, offset, length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
