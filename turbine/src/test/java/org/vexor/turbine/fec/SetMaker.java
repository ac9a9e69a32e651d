package org.vexor.turbine.fec;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.vexor.turbine.erasure.ReedSolomon;
import org.vexor.turbine.erasure.ShardTable;
import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.merkle.MerkleTree;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredView;

/// Builds chained FEC sets of 32 data and 32 coding shreds for tests, independently of the
/// production shredder. The numeric offsets are those of [ShredLayout]. The signature is a fake
/// that is derived from the Merkle root, so it is the same within a set and differs between sets.
public final class SetMaker {
  private static final int SHREDS_PER_KIND = ShredLayout.SET_SHREDS;

  private final long slot;
  private final int version;
  private final int parentOffset;
  private byte[] chainedRoot = new byte[32];
  private int nextIndex;

  /// Creates a builder for the consecutive sets of one slot.
  public SetMaker(long slot, int version, int parentOffset) {
    this.slot = slot;
    this.version = version;
    this.parentOffset = parentOffset;
  }

  /// Returns the payload capacity of a data shred, which is smaller if the shred is resigned, that
  /// is, ends with a retransmitter signature.
  public static int capacity(boolean resigned) {
    return resigned ? 899 : 963;
  }

  /// Returns the shreds of a slot with the given batch payloads, with each set's data shreds before
  /// its coding shreds. Each batch starts a set, and the last set is resigned.
  public List<byte[]> block(List<byte[]> batches) {
    List<byte[]> shreds = new ArrayList<>();
    for (int batch = 0; batch < batches.size(); batch++) {
      byte[] payload = batches.get(batch);
      int offset = 0;
      boolean isLastSet;
      do {
        boolean isLastBatch = batch == batches.size() - 1;
        isLastSet = isLastBatch && payload.length - offset <= SHREDS_PER_KIND * capacity(true);
        int chunk = Math.min(payload.length - offset, SHREDS_PER_KIND * capacity(isLastSet));
        boolean endsBatch = offset + chunk == payload.length && (!isLastBatch || isLastSet);
        shreds.addAll(
            set(
                Arrays.copyOfRange(payload, offset, offset + chunk),
                isLastSet,
                endsBatch,
                isLastSet));
        offset += chunk;
        if (endsBatch) {
          break;
        }
      } while (true);
    }
    return shreds;
  }

  /// Returns the 32 data and 32 coding shreds of the slot's next FEC set.
  ///
  /// @param dataComplete whether the set ends an entry batch
  /// @param last whether the set ends the slot
  public List<byte[]> set(byte[] payload, boolean resigned, boolean dataComplete, boolean last) {
    int fecSetIndex = nextIndex;
    nextIndex += SHREDS_PER_KIND;
    List<byte[]> shreds = new ArrayList<>();
    int capacity = capacity(resigned);
    for (int i = 0; i < SHREDS_PER_KIND; i++) {
      byte[] bytes = new byte[ShredLayout.DATA_SHRED_BYTES];
      ByteBuffer shred = writeCommonFields(bytes, resigned ? 0xb6 : 0x96, i, fecSetIndex);
      int from = Math.min(payload.length, i * capacity);
      int size = Math.min(capacity, payload.length - from);
      boolean isLastShred = i == SHREDS_PER_KIND - 1;
      int flags = (isLastShred && dataComplete ? 0x40 : 0) | (isLastShred && last ? 0xc0 : 0);
      shred.putShort(83, (short) parentOffset).put(85, (byte) flags);
      shred.putShort(86, (short) (88 + size)).put(88, payload, from, size);
      shreds.add(bytes);
    }
    for (int i = 0; i < SHREDS_PER_KIND; i++) {
      byte[] bytes = new byte[ShredLayout.CODE_SHRED_BYTES];
      ByteBuffer shred = writeCommonFields(bytes, resigned ? 0x76 : 0x66, i, fecSetIndex);
      shred
          .putShort(83, (short) SHREDS_PER_KIND)
          .putShort(85, (short) SHREDS_PER_KIND)
          .putShort(87, (short) i);
      shreds.add(bytes);
    }
    encode(shreds);
    return sign(shreds);
  }

  private ByteBuffer writeCommonFields(byte[] bytes, int variant, int position, int fecSetIndex) {
    ByteBuffer shred = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    shred.put(64, (byte) variant).putLong(65, slot).putInt(73, fecSetIndex + position);
    shred.putShort(77, (short) version).putInt(79, fecSetIndex);
    shred.put(ShredLayout.bodyEnd(variant), chainedRoot);
    return shred;
  }

  /// Computes the Reed-Solomon parity in the coding shreds of a set from its data shreds.
  static void encode(List<byte[]> shreds) {
    ShardTable table = new ShardTable();
    table.reset(SHREDS_PER_KIND, SHREDS_PER_KIND);
    for (int i = 0; i < 2 * SHREDS_PER_KIND; i++) {
      if (i < SHREDS_PER_KIND) {
        table.present(i, shreds.get(i), 64);
      } else {
        table.missing(i, shreds.get(i), 89);
      }
    }
    new ReedSolomon().reconstruct(table, ShredLayout.erasureBytes(shreds.getFirst()[64] & 0xff));
  }

  /// Writes proofs and signatures, and chains the next set to this one.
  List<byte[]> sign(List<byte[]> shreds) {
    MerkleHasher hasher = new MerkleHasher();
    MerkleTree tree = new MerkleTree(hasher, shreds.size());
    for (int i = 0; i < shreds.size(); i++) {
      byte[] shred = shreds.get(i);
      int length = ShredLayout.proofOffset(shred[64] & 0xff) - 64;
      hasher.leaf(shred, 64, length, tree.bytes(), tree.leafAt(i));
    }
    tree.build(shreds.size());
    for (int i = 0; i < shreds.size(); i++) {
      byte[] shred = shreds.get(i);
      tree.writeProof(i, shred, ShredLayout.proofOffset(shred[64] & 0xff));
    }
    ShredView view = new ShredView();
    view.parse(shreds.getFirst(), 0, shreds.getFirst().length);
    chainedRoot = Roots.of(view);
    for (byte[] shred : shreds) {
      System.arraycopy(chainedRoot, 0, shred, 0, 32);
      System.arraycopy(chainedRoot, 0, shred, 32, 32);
    }
    return shreds;
  }
}
