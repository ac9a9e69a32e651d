package org.vexor.solana.vector;

import static org.vexor.solana.vector.Sha256Kernel.BLOCK_WORDS;
import static org.vexor.solana.vector.Sha256Kernel.ROUNDS;
import static org.vexor.solana.vector.Sha256Kernel.STATE_WORDS;
import static org.vexor.solana.vector.Sha256Kernel.WORD;

import java.security.DigestException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.function.Supplier;
import org.vexor.solana.Hash;

/// Computes the SHA-256 digests of independent messages, side by side in vector lanes if the
/// process has selected [Sha256Lanes], and otherwise with the JDK's code. A message is copied when
/// it is added. Its digest is written by the next [#flush] at the latest, and may overwrite any
/// message that was added before. Not thread-safe. Allocates only when the selection changes.
public final class Sha256Batch {
  private static final int BLOCK_BYTES = BLOCK_WORDS * Integer.BYTES;

  /// Enough for any shred with a prefix.
  private static final int ROW_BYTES = 21 * BLOCK_BYTES;

  /// The end marker and the length.
  private static final int MIN_PADDING_BYTES = 1 + Long.BYTES;

  private final MessageDigest jdk;
  private final Supplier<Sha256Lanes> selection;
  private Sha256Lanes lanes = Sha256Lanes.NONE;

  // One element or row for each waiting message.
  private byte[] rows = new byte[ROW_BYTES];
  private int[] lengths = new int[1];
  private byte[][] outs = new byte[1][];
  private int[] outOffsets = new int[1];
  private int count;

  /// The number of blocks in each waiting message, with its padding.
  private int blocks;

  // In the layout of Sha256Kernel.
  private int[] words = {};
  private int[] schedule = {};
  private int[] state = {};

  public Sha256Batch() {
    this(Sha256Lanes::selected);
  }

  Sha256Batch(Supplier<Sha256Lanes> selection) {
    this.selection = selection;
    try {
      // The JDK's own SHA-256 is an intrinsic, and is faster than the Corretto provider's.
      jdk = MessageDigest.getInstance("SHA-256", "SUN");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("SHA-256 of provider SUN is not available in this JDK", e);
    }
  }

  /// Adds the message that consists of `prefix` and a range of `bytes`.
  public void add(byte[] prefix, byte[] bytes, int offset, int length, byte[] out, int outOffset) {
    boolean isAlone = count == 0 && selection.get().count() == 1;
    if (isAlone || length > ROW_BYTES - MIN_PADDING_BYTES - prefix.length) {
      jdk.update(prefix);
      digest(bytes, offset, length, out, outOffset);
    } else {
      int position = beginRow(prefix, length);
      System.arraycopy(bytes, offset, rows, position, length);
      endRow(out, outOffset);
    }
  }

  /// Adds the message that consists of `prefix` and two hashes of `length` bytes each.
  public void addPair(
      byte[] prefix,
      byte[] left,
      int leftOffset,
      byte[] right,
      int rightOffset,
      int length,
      byte[] out,
      int outOffset) {
    int position = beginRow(prefix, 2 * length);
    System.arraycopy(left, leftOffset, rows, position, length);
    System.arraycopy(right, rightOffset, rows, position + length, length);
    endRow(out, outOffset);
  }

  /// Copies the prefix, and returns the position after it.
  private int beginRow(byte[] prefix, int contentBytes) {
    int length = prefix.length + contentBytes;
    int messageBlocks = Math.ceilDiv(length + MIN_PADDING_BYTES, BLOCK_BYTES);
    if (messageBlocks != blocks) {
      flush();
      blocks = messageBlocks;
    }
    if (count == 0 && !lanes.equals(selection.get())) {
      allocate(selection.get());
    }
    lengths[count] = length;
    System.arraycopy(prefix, 0, rows, count * ROW_BYTES, prefix.length);
    return count * ROW_BYTES + prefix.length;
  }

  private void endRow(byte[] out, int outOffset) {
    outs[count] = out;
    outOffsets[count] = outOffset;
    if (++count == lengths.length) {
      flush();
    }
  }

  private void allocate(Sha256Lanes selected) {
    lanes = selected;
    int width = selected.count();
    rows = new byte[width * ROW_BYTES];
    lengths = new int[width];
    outs = new byte[width][];
    outOffsets = new int[width];
    words = new int[width * ROW_BYTES / Integer.BYTES];
    schedule = new int[width * ROUNDS];
    state = new int[width * STATE_WORDS];
  }

  /// Writes the digests of all added messages.
  public void flush() {
    int messages = count;
    count = 0;
    if (messages >= lanes.minMessages()) {
      hashInLanes(lanes.kernel(), messages);
      return;
    }
    for (int i = 0; i < messages; i++) {
      digest(rows, i * ROW_BYTES, lengths[i], outs[i], outOffsets[i]);
    }
  }

  private void digest(byte[] bytes, int offset, int length, byte[] out, int outOffset) {
    jdk.update(bytes, offset, length);
    try {
      jdk.digest(out, outOffset, Hash.LENGTH);
    } catch (DigestException e) {
      throw new IllegalArgumentException(
          "a 32-byte hash does not fit at offset %s of an array of length %s"
              .formatted(outOffset, out.length),
          e);
    }
  }

  private void hashInLanes(Sha256Kernel kernel, int messages) {
    int width = lengths.length;
    for (int lane = 0; lane < messages; lane++) {
      pad(lane);
      kernel.transpose(rows, lane * ROW_BYTES, blocks * BLOCK_WORDS, words, lane);
    }
    kernel.hash(words, blocks, schedule, state);
    for (int lane = 0; lane < messages; lane++) {
      byte[] out = outs[lane];
      int outOffset = outOffsets[lane];
      for (int i = 0; i < STATE_WORDS; i++) {
        WORD.set(out, outOffset + i * Integer.BYTES, state[i * width + lane]);
      }
    }
  }

  private void pad(int lane) {
    int start = lane * ROW_BYTES;
    int end = start + blocks * BLOCK_BYTES;
    rows[start + lengths[lane]] = (byte) 0x80;
    Arrays.fill(rows, start + lengths[lane] + 1, end, (byte) 0);
    WORD.set(rows, end - Integer.BYTES, lengths[lane] * Byte.SIZE);
  }
}
