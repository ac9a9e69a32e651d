package org.vexor.turbine.shredder;

import static org.vexor.turbine.shred.ShredLayout.*;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.vexor.turbine.erasure.ReedSolomon;
import org.vexor.turbine.erasure.ShardTable;
import org.vexor.turbine.merkle.BlockIdTree;
import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.merkle.MerkleTree;
import org.vexor.turbine.shred.ShredKind;

/// Turns entry batches into signed shreds for a leader under Tower consensus, slot after slot. For
/// Alpenglow consensus, use [BlockShredder]. Not thread-safe. Shredding does not allocate, unless
/// the [RootSigner] does.
public final class Shredder {
  private static final VarHandle SHORT =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /// The distance in bytes between consecutive shreds in `setBuffer`, which holds the data shreds
  /// of one FEC set followed by its coding shreds.
  private static final int STRIDE = 1280;

  private static final int TOTAL_SET_SHREDS = 2 * SET_SHREDS;
  private static final int SET_PAYLOAD_BYTES = SET_SHREDS * capacity(TYPE_DATA_CHAINED);
  private static final int RESIGNED_SET_PAYLOAD_BYTES =
      SET_SHREDS * capacity(TYPE_DATA_CHAINED_RESIGNED);

  private final RootSigner signer;
  private final int shredVersion;
  private final byte[] setBuffer = new byte[TOTAL_SET_SHREDS * STRIDE];
  private final ReedSolomon reedSolomon = new ReedSolomon();
  private final ShardTable shards = new ShardTable();
  private final MerkleHasher hasher = new MerkleHasher();
  private final MerkleTree tree = new MerkleTree(hasher, TOTAL_SET_SHREDS);
  private final byte[] signature = new byte[SIGNATURE_BYTES];
  private final byte[] chainedRoot = new byte[ROOT_BYTES];
  private long slot;
  private int parentOffset;
  private int nextIndex;
  private boolean inSlot;

  /// Creates a shredder. Call [#startSlot] first.
  ///
  /// @param shredVersion the cluster's shred version, 0 to 65535
  public Shredder(RootSigner signer, int shredVersion) {
    if (shredVersion != (shredVersion & 0xffff)) {
      throw new IllegalArgumentException(
          "shred version " + shredVersion + " is not between 0 and 65535");
    }
    this.signer = signer;
    this.shredVersion = shredVersion;
  }

  /// Begins a slot, abandoning an unfinished one.
  ///
  /// @param parentSlot below `slot`, or equal to it for slot 0
  /// @param parentRoot the 32-byte Merkle root of the parent's last FEC set
  public void startSlot(long slot, long parentSlot, byte[] parentRoot) {
    long distance = slot - parentSlot;
    if (parentSlot < 0 || distance < 0 || distance > 0xffff || (distance == 0) != (slot == 0)) {
      throw new IllegalArgumentException(
          "slot "
              + slot
              + " cannot have parent "
              + parentSlot
              + ": the parent offset must be 1 to 65535, except in slot 0");
    }
    this.slot = slot;
    this.parentOffset = (int) distance;
    this.nextIndex = 0;
    this.inSlot = true;
    System.arraycopy(parentRoot, 0, chainedRoot, 0, ROOT_BYTES);
  }

  /// Shreds an entry batch into one or more FEC sets. The last data shred gets the DATA_COMPLETE
  /// flag.
  ///
  /// @param batch holds the serialized batch at `[offset, offset + length)`
  /// @param referenceTick the current proof-of-history tick within the slot; non-negative,
  ///   saturating at 63
  /// @param lastInSlot whether the batch ends the slot. If so, its last 28,768 bytes form a
  ///   resigned FEC set, whose shreds have space for a retransmitter signature. The set before that
  ///   one is padded if necessary
  /// @throws IllegalStateException if no slot is in progress
  public void shred(
      byte[] batch,
      int offset,
      int length,
      int referenceTick,
      boolean lastInSlot,
      ShredOutput output) {
    beginBatch(lastInSlot);
    int tick = Math.min(referenceTick, REFERENCE_TICK_MASK);
    int resigned = lastInSlot ? Math.min(length, RESIGNED_SET_PAYLOAD_BYTES) : 0;
    int unresignedBytes = length - resigned;
    int unresignedSets =
        Math.max(Math.ceilDiv(unresignedBytes, SET_PAYLOAD_BYTES), lastInSlot ? 0 : 1);
    for (int i = 0; i < unresignedSets; i++) {
      int consumedBytes = i * SET_PAYLOAD_BYTES;
      boolean endsBatch = !lastInSlot && i == unresignedSets - 1;
      int lastFlags = endsBatch ? tick | FLAG_DATA_COMPLETE : tick;
      int chunk = Math.min(unresignedBytes - consumedBytes, SET_PAYLOAD_BYTES);
      shredSet(batch, offset + consumedBytes, chunk, lastFlags, false, output);
    }
    if (lastInSlot) {
      shredSet(batch, offset + unresignedBytes, resigned, tick | FLAG_LAST_IN_SLOT, true, output);
    }
  }

  /// Shreds a batch as Alpenglow leaders do: like [#shred], except that the slot's last FEC set has
  /// no space for a retransmitter signature.
  ///
  /// @param roots receives the Merkle root of each FEC set
  void shredWithoutResigning(
      byte[] batch, int tick, boolean lastInSlot, BlockIdTree roots, ShredOutput output) {
    beginBatch(lastInSlot);
    int lastFlags = tick | (lastInSlot ? FLAG_LAST_IN_SLOT : FLAG_DATA_COMPLETE);
    for (int consumedBytes = 0; consumedBytes < batch.length; consumedBytes += SET_PAYLOAD_BYTES) {
      int chunk = Math.min(batch.length - consumedBytes, SET_PAYLOAD_BYTES);
      boolean endsBatch = consumedBytes + chunk == batch.length;
      shredSet(batch, consumedBytes, chunk, endsBatch ? lastFlags : tick, false, output);
      roots.add(chainedRoot, 0);
    }
  }

  private void beginBatch(boolean lastInSlot) {
    if (!inSlot) {
      throw new IllegalStateException("no current slot; call startSlot first");
    }
    inSlot = !lastInSlot;
  }

  /// Returns the payload capacity of a data shred of the given type.
  private static int capacity(int type) {
    return bodyEnd(type | SET_PROOF_ENTRIES) - DATA_HEADER_BYTES;
  }

  /// Returns a copy of the 32-byte Merkle root of the last FEC set created or, if this slot has
  /// none yet, of the parent block's last set.
  public byte[] lastRoot() {
    return chainedRoot.clone();
  }

  /// Returns the number of data shreds in this slot so far, which equals the number of coding
  /// shreds.
  public int nextIndex() {
    return nextIndex;
  }

  private void shredSet(
      byte[] batch, int offset, int length, int lastFlags, boolean resigned, ShredOutput output) {
    int dataVariant = chainedVariant(ShredKind.DATA, resigned, SET_PROOF_ENTRIES);
    int codeVariant = chainedVariant(ShredKind.CODE, resigned, SET_PROOF_ENTRIES);
    writeData(batch, offset, length, lastFlags, dataVariant);
    writeCode(codeVariant, dataVariant);
    for (int i = 0; i < TOTAL_SET_SHREDS; i++) {
      int variant = i < SET_SHREDS ? dataVariant : codeVariant;
      int position = i * STRIDE;
      System.arraycopy(chainedRoot, 0, setBuffer, position + bodyEnd(variant), ROOT_BYTES);
      hasher.leaf(
          setBuffer,
          position + VARIANT_OFFSET,
          proofOffset(variant) - VARIANT_OFFSET,
          tree.bytes(),
          tree.leafAt(i));
    }
    tree.build(TOTAL_SET_SHREDS);
    System.arraycopy(tree.bytes(), tree.rootAt(), chainedRoot, 0, ROOT_BYTES);
    signer.sign(chainedRoot, 0, ROOT_BYTES, signature, 0);
    for (int i = 0; i < TOTAL_SET_SHREDS; i++) {
      int variant = i < SET_SHREDS ? dataVariant : codeVariant;
      int position = i * STRIDE;
      System.arraycopy(signature, 0, setBuffer, position, SIGNATURE_BYTES);
      tree.writeProof(i, setBuffer, position + proofOffset(variant));
      // The leader leaves the retransmitter signature zeroed.
      Arrays.fill(
          setBuffer, position + proofEnd(variant), position + shredBytes(variant), (byte) 0);
      output.shred(setBuffer, position, shredBytes(variant));
    }
    nextIndex += SET_SHREDS;
  }

  private void writeData(byte[] batch, int offset, int length, int lastFlags, int variant) {
    int capacity = capacity(variant & 0xf0);
    int tick = lastFlags & REFERENCE_TICK_MASK;
    int position = offset;
    int remaining = length;
    for (int i = 0; i < SET_SHREDS; i++) {
      int shred = i * STRIDE;
      int chunk = Math.min(remaining, capacity);
      writeCommonHeader(shred, variant, nextIndex + i);
      SHORT.set(setBuffer, shred + PARENT_OFFSET_OFFSET, (short) parentOffset);
      setBuffer[shred + FLAGS_OFFSET] = (byte) (i == SET_SHREDS - 1 ? lastFlags : tick);
      SHORT.set(setBuffer, shred + SIZE_OFFSET, (short) (DATA_HEADER_BYTES + chunk));
      int payload = shred + DATA_HEADER_BYTES;
      System.arraycopy(batch, position, setBuffer, payload, chunk);
      Arrays.fill(setBuffer, payload + chunk, shred + bodyEnd(variant), (byte) 0);
      position += chunk;
      remaining -= chunk;
    }
  }

  private void writeCode(int codeVariant, int dataVariant) {
    shards.reset(SET_SHREDS, SET_SHREDS);
    for (int i = 0; i < SET_SHREDS; i++) {
      int code = (SET_SHREDS + i) * STRIDE;
      writeCommonHeader(code, codeVariant, nextIndex + i);
      SHORT.set(setBuffer, code + DATA_COUNT_OFFSET, (short) SET_SHREDS);
      SHORT.set(setBuffer, code + CODE_COUNT_OFFSET, (short) SET_SHREDS);
      SHORT.set(setBuffer, code + POSITION_OFFSET, (short) i);
      shards.present(i, setBuffer, i * STRIDE + erasureOffset(dataVariant));
      shards.missing(SET_SHREDS + i, setBuffer, code + erasureOffset(codeVariant));
    }
    if (!reedSolomon.reconstruct(shards, erasureBytes(codeVariant))) {
      throw new IllegalStateException("cannot generate coding shreds for a complete FEC set");
    }
  }

  private void writeCommonHeader(int shred, int variant, int index) {
    setBuffer[shred + VARIANT_OFFSET] = (byte) variant;
    LONG.set(setBuffer, shred + SLOT_OFFSET, slot);
    INT.set(setBuffer, shred + INDEX_OFFSET, index);
    SHORT.set(setBuffer, shred + VERSION_OFFSET, (short) shredVersion);
    INT.set(setBuffer, shred + FEC_SET_INDEX_OFFSET, nextIndex);
  }
}
