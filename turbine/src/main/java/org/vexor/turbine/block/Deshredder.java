package org.vexor.turbine.block;

import static org.vexor.turbine.shred.ShredLayout.*;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Concatenates the payloads of data shreds, in index order, into entry batches. Its buffer grows
/// to the largest batch and is reused. Not thread-safe.
public final class Deshredder {
  private static final VarHandle SHORT =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);

  /// Slightly more than the payload of one full FEC set, which is enough for most batches.
  private static final int INITIAL_CAPACITY = 32 * 1024;

  private byte[] batch = new byte[INITIAL_CAPACITY];
  private int length;
  private boolean ended;

  /// Discards the current batch.
  public void clear() {
    length = 0;
    ended = false;
  }

  /// Appends the payload of a data shred that [org.vexor.turbine.shred.ShredView] has validated.
  /// Begins a new batch if the previous shred ended one.
  ///
  /// @param base the offset of the shred in `bytes`
  /// @return whether this shred ends the batch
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

  /// Given the first shred of a batch, returns true if the batch certainly holds entries. A batch
  /// starts with its entry count, which is zero for a block marker; only the count's low byte is
  /// examined.
  static boolean startsWithEntries(byte[] bytes, int base) {
    return payloadBytes(bytes, base) > 0 && bytes[base + DATA_HEADER_BYTES] != 0;
  }

  private static int payloadBytes(byte[] bytes, int base) {
    return ((short) SHORT.get(bytes, base + SIZE_OFFSET) & 0xffff) - DATA_HEADER_BYTES;
  }

  /// Returns the buffer, whose first [#length] bytes are the current batch. Valid until the next
  /// [#add].
  public byte[] bytes() {
    return batch;
  }

  /// Returns the length of the current batch.
  public int length() {
    return length;
  }
}
