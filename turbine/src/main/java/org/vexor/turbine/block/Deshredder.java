package org.vexor.turbine.block;

import static org.vexor.turbine.shred.ShredLayout.*;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Joins the payloads of data shreds, given in order of index, into batches. The room for a batch
/// grows to the largest seen and is kept. One owner.
public final class Deshredder {
  private static final VarHandle SHORT =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);

  /// Room of one full set, the size of most batches.
  private static final int FIRST_BATCH_BYTES = 32 * 1024;

  private byte[] batch = new byte[FIRST_BATCH_BYTES];
  private int length;
  private boolean ended;

  /// Forgets what was joined so far.
  public void clear() {
    length = 0;
    ended = false;
  }

  /// Appends the payload of a data shred, whose `size` must be sound as a
  /// [org.vexor.turbine.shred.ShredView] checks it; begins a new batch if the last shred ended one.
  ///
  /// @return whether the batch ends with this shred
  public boolean add(byte[] bytes, int base) {
    if (ended) {
      clear();
    }
    int payload = payloadBytes(bytes, base);
    if (length + payload > batch.length) {
      batch = Arrays.copyOf(batch, Math.max(length + payload, 2 * batch.length));
    }
    System.arraycopy(bytes, base + DATA_HEADER_BYTES, batch, length, payload);
    length += payload;
    ended = endsBatch(bytes, base);
    return ended;
  }

  static boolean endsBatch(byte[] bytes, int base) {
    return (bytes[base + FLAGS_OFFSET] & FLAG_DATA_COMPLETE) != 0;
  }

  /// Whether the first shred of a batch shows that it is not a block marker, which starts with a
  /// zero entry count.
  static boolean startsWithEntries(byte[] bytes, int base) {
    return payloadBytes(bytes, base) > 0 && bytes[base + DATA_HEADER_BYTES] != 0;
  }

  private static int payloadBytes(byte[] bytes, int base) {
    return ((short) SHORT.get(bytes, base + SIZE_OFFSET) & 0xffff) - DATA_HEADER_BYTES;
  }

  /// The bytes joined so far, lent until the next call; `length()` of them count.
  public byte[] bytes() {
    return batch;
  }

  /// Bytes joined so far.
  public int length() {
    return length;
  }
}
