package org.vexor.turbine.shred;

import static org.vexor.turbine.shred.ShredLayout.*;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// A reusable flyweight that parses one shred at a time. Not thread-safe. Does not allocate after
/// construction.
///
/// After [#parse(byte[], int, int)], the view reads the caller's array, and is valid while that
/// array is unchanged. [#parse(MemorySegment, long, int)] instead copies a well-formed shred into
/// the view's own array, because hashing needs an array; the caller can then reuse the segment
/// immediately.
///
/// The accessors are defined only after a parse that returned [ShredRefusal#NONE], and some only
/// for data or for coding shreds. Offsets are relative to the start of the shred, which is at
/// [#base] in [#bytes].
public final class ShredView {
  private static final VarHandle SHORT =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /// The maximum number of shreds in an FEC set that Reed-Solomon coding over GF(2^8) allows.
  private static final int MAX_SET_SHREDS = 256;

  private final byte[] buffer = new byte[MAX_SHRED_BYTES];
  private byte[] bytes = buffer;
  private int base;
  private int datagramBytes;
  private int variant;
  private long slot;
  private int index;
  private int fecSetIndex;

  /// Parses the shred at the start of a datagram of `length` bytes. Trailing bytes, such as a
  /// repair nonce or padding, are ignored. Malformed content does not cause an exception.
  ///
  /// @return [ShredRefusal#NONE], or why the shred is malformed
  public ShredRefusal parse(byte[] datagram, int offset, int length) {
    bytes = datagram;
    base = offset;
    return readHeaders(length);
  }

  /// Like [#parse(byte[], int, int)], but copies the shred from a segment.
  public ShredRefusal parse(MemorySegment datagram, long offset, int length) {
    ShredRefusal refusal = parseHeaders(datagram, offset, length);
    if (refusal == ShredRefusal.NONE) {
      int from = CODE_HEADER_BYTES;
      MemorySegment.copy(
          datagram, ValueLayout.JAVA_BYTE, offset + from, buffer, from, length() - from);
    }
    return refusal;
  }

  /// Like [#parse(MemorySegment, long, int)], but copies only the headers, which is enough for
  /// [ShredFilter] but not for hashing.
  public ShredRefusal parseHeaders(MemorySegment datagram, long offset, int length) {
    bytes = buffer;
    base = 0;
    int headers = Math.min(length, CODE_HEADER_BYTES);
    MemorySegment.copy(datagram, ValueLayout.JAVA_BYTE, offset, buffer, 0, headers);
    return readHeaders(length);
  }

  private ShredRefusal readHeaders(int length) {
    datagramBytes = length;
    if (length <= VARIANT_OFFSET) {
      return ShredRefusal.TOO_SHORT;
    }
    variant = bytes[base + VARIANT_OFFSET] & 0xff;
    if (!isKnown(variant)) {
      return ShredRefusal.UNKNOWN_VARIANT;
    }
    if (length < shredBytes(variant)) {
      return ShredRefusal.TOO_SHORT;
    }
    slot = (long) LONG.get(bytes, base + SLOT_OFFSET);
    if (slot < 0) {
      return ShredRefusal.SLOT_OUT_OF_RANGE;
    }
    index = (int) INT.get(bytes, base + INDEX_OFFSET);
    fecSetIndex = (int) INT.get(bytes, base + FEC_SET_INDEX_OFFSET);
    if (fecSetIndex < 0 || index < 0) {
      return ShredRefusal.INDEX_OUT_OF_BOUNDS;
    }
    ShredRefusal refusal = isData() ? checkData() : checkCode();
    if (refusal != ShredRefusal.NONE || isLegacy()) {
      return refusal;
    }
    return leafIndex() >> proofEntries() == 0 ? ShredRefusal.NONE : ShredRefusal.LEAF_OUT_OF_TREE;
  }

  private ShredRefusal checkData() {
    if (index < fecSetIndex) {
      return ShredRefusal.INDEX_BEFORE_SET;
    }
    // The earliest legacy shreds have no size field.
    if (!isLegacy() && (size() < DATA_HEADER_BYTES || size() > bodyEnd())) {
      return ShredRefusal.SIZE_OUT_OF_RANGE;
    }
    if (parentOffset() > slot) {
      return ShredRefusal.PARENT_OFFSET;
    }
    return (flags() & FLAG_LAST_IN_SLOT) == (FLAG_LAST_IN_SLOT ^ FLAG_DATA_COMPLETE)
        ? ShredRefusal.FLAGS
        : ShredRefusal.NONE;
  }

  private ShredRefusal checkCode() {
    if (dataCount() == 0 || codeCount() == 0 || dataCount() + codeCount() > MAX_SET_SHREDS) {
      return ShredRefusal.GEOMETRY;
    }
    return position() < codeCount() && position() <= index
        ? ShredRefusal.NONE
        : ShredRefusal.POSITION;
  }

  /// Returns the array that holds the shred.
  public byte[] bytes() {
    return bytes;
  }

  /// Returns the offset of the shred in [#bytes].
  public int base() {
    return base;
  }

  /// Returns the size of the shred, without trailing bytes.
  public int length() {
    return shredBytes(variant);
  }

  /// Returns the size of the parsed datagram.
  public int datagramBytes() {
    return datagramBytes;
  }

  /// Returns the variant byte, 0..255.
  public int variant() {
    return variant;
  }

  public ShredKind kind() {
    return isData() ? ShredKind.DATA : ShredKind.CODE;
  }

  public boolean isData() {
    return ShredLayout.isData(variant);
  }

  /// Returns whether this is a legacy shred, which has no Merkle proof.
  public boolean isLegacy() {
    return ShredLayout.isLegacy(variant);
  }

  /// Returns whether the shred contains the Merkle root of the previous FEC set.
  public boolean isChained() {
    return ShredLayout.isChained(variant);
  }

  /// Returns whether the shred ends with a retransmitter signature.
  public boolean isResigned() {
    return ShredLayout.isResigned(variant);
  }

  public long slot() {
    return slot;
  }

  /// Returns the index among the slot's shreds of the same type.
  public int index() {
    return index;
  }

  /// Returns the shred version, 0..65535.
  public int version() {
    return unsignedShort(VERSION_OFFSET);
  }

  /// Returns the index of the FEC set's first data shred, which identifies the set within the slot.
  public int fecSetIndex() {
    return fecSetIndex;
  }

  /// Returns the distance to the parent slot. Data shreds only.
  public int parentOffset() {
    return unsignedShort(PARENT_OFFSET_OFFSET);
  }

  /// Returns the parent slot. Data shreds only.
  public long parentSlot() {
    return slot - parentOffset();
  }

  /// Returns the flags byte, 0..255. Data shreds only.
  public int flags() {
    return bytes[base + FLAGS_OFFSET] & 0xff;
  }

  /// Returns the proof-of-history tick within the slot at which the shred was created, saturating
  /// at 63. Data shreds only.
  public int referenceTick() {
    return flags() & REFERENCE_TICK_MASK;
  }

  /// Returns whether the shred ends an entry batch. Data shreds only.
  public boolean isDataComplete() {
    return (flags() & FLAG_DATA_COMPLETE) != 0;
  }

  /// Returns whether the shred ends the slot. Data shreds only.
  public boolean isLastInSlot() {
    return (flags() & FLAG_LAST_IN_SLOT) == FLAG_LAST_IN_SLOT;
  }

  /// Returns the end offset of the payload, which starts at [ShredLayout#DATA_HEADER_BYTES]. Data
  /// shreds only. The value is unreliable in legacy shreds, because the earliest of them lack this
  /// field.
  public int size() {
    return unsignedShort(SIZE_OFFSET);
  }

  /// Returns the payload size, which is 0 in shreds that only pad a set. Merkle data shreds only.
  public int payloadBytes() {
    return size() - DATA_HEADER_BYTES;
  }

  /// Returns the number of data shreds in the set. Coding shreds only.
  public int dataCount() {
    return unsignedShort(DATA_COUNT_OFFSET);
  }

  /// Returns the number of coding shreds in the set. Coding shreds only.
  public int codeCount() {
    return unsignedShort(CODE_COUNT_OFFSET);
  }

  /// Returns the position among the set's coding shreds. Coding shreds only.
  public int position() {
    return unsignedShort(POSITION_OFFSET);
  }

  /// Returns the leaf index in the set's Merkle tree, in which the data shreds come first.
  public int leafIndex() {
    return isData() ? index - fecSetIndex : dataCount() + position();
  }

  /// Returns the number of hashes in the Merkle proof, or 0 for a legacy shred.
  public int proofEntries() {
    return ShredLayout.proofEntries(variant);
  }

  /// Returns the offset of the Merkle proof, where the bytes covered by the leaf hash end.
  public int proofOffset() {
    return ShredLayout.proofOffset(variant);
  }

  /// Returns the end offset of the body, which is also the offset of the chained root.
  public int bodyEnd() {
    return ShredLayout.bodyEnd(variant);
  }

  /// Returns the offset of the retransmitter signature, or the shred's size if it is not resigned.
  public int retransmitterSignatureOffset() {
    return ShredLayout.proofEnd(variant);
  }

  /// Returns the offset of the part of the shred that Reed-Solomon coding covers.
  public int erasureOffset() {
    return ShredLayout.erasureOffset(variant);
  }

  /// Returns the size of the part of the shred that Reed-Solomon coding covers.
  public int erasureBytes() {
    return ShredLayout.erasureBytes(variant);
  }

  /// Reads eight bytes of the shred as a little-endian number, for comparing and hashing in place.
  public long longAt(int offset) {
    return (long) LONG.get(bytes, base + offset);
  }

  private int unsignedShort(int offset) {
    return (short) SHORT.get(bytes, base + offset) & 0xffff;
  }
}
