package org.vexor.turbine.shred;

/// The field offsets of each shred variant (Agave, `ledger/src/shred.rs` and
/// `ledger/src/shred/merkle.rs`; Firedancer, `src/ballet/shred/fd_shred.h`).
///
/// ```
/// field                     offset   bytes
/// signature                 0        64
/// variant                   64       1
/// slot                      65       8
/// index                     73       4
/// shred version             77       2
/// FEC set index             79       4
/// data or coding header     83       5 (data) or 6 (coding)
/// body                      88, 89   the remainder
/// chained Merkle root                32, if chained
/// Merkle proof                       20 per entry
/// retransmitter signature            64, if resigned
/// ```
///
/// The high nibble of the variant byte is the type, and the low nibble is the number of proof
/// entries; the two legacy variants use the whole byte. Numbers are little-endian, and offsets are
/// relative to the start of the shred. The methods take a variant in 0..255, and are defined only
/// for known variants.
public final class ShredLayout {
  /// The offset of the leader's Ed25519 signature over the Merkle root of the FEC set.
  public static final int SIGNATURE_OFFSET = 0;

  public static final int SIGNATURE_BYTES = 64;
  public static final int VARIANT_OFFSET = 64;
  public static final int SLOT_OFFSET = 65;
  public static final int INDEX_OFFSET = 73;
  public static final int VERSION_OFFSET = 77;
  public static final int FEC_SET_INDEX_OFFSET = 79;

  // The header of a data shred. Its "parent offset" field is the distance to the parent slot.
  public static final int PARENT_OFFSET_OFFSET = 83;
  public static final int FLAGS_OFFSET = 85;
  public static final int SIZE_OFFSET = 86;
  public static final int DATA_HEADER_BYTES = 88;

  // The header of a coding shred.
  public static final int DATA_COUNT_OFFSET = 83;
  public static final int CODE_COUNT_OFFSET = 85;
  public static final int POSITION_OFFSET = 87;
  public static final int CODE_HEADER_BYTES = 89;

  /// The size of a Merkle data shred.
  public static final int DATA_SHRED_BYTES = 1203;

  /// The size of a coding shred and of every legacy shred: a 1,232-byte packet minus the 4-byte
  /// repair nonce.
  public static final int CODE_SHRED_BYTES = 1228;

  public static final int MAX_SHRED_BYTES = CODE_SHRED_BYTES;

  /// The size of a Merkle root or leaf hash, which is a full SHA-256 hash.
  public static final int ROOT_BYTES = 32;

  /// The size of a proof entry, which is a truncated SHA-256 hash.
  public static final int PROOF_ENTRY_BYTES = 20;

  /// The number of data shreds, and of coding shreds, in an FEC set on current clusters
  /// (SIMD-0317).
  public static final int SET_SHREDS = 32;

  /// The number of Merkle proof entries in each shred of a set with 32 data and 32 coding shreds.
  public static final int SET_PROOF_ENTRIES = 6;

  /// Bits 0 to 5 of the flags: the proof-of-history tick within the slot at which the shred was
  /// created, saturating at 63.
  public static final int REFERENCE_TICK_MASK = 0x3f;

  /// The flag of a data shred that ends an entry batch.
  public static final int FLAG_DATA_COMPLETE = 0x40;

  /// The flags of the data shred that ends the slot. These two bits include [#FLAG_DATA_COMPLETE].
  public static final int FLAG_LAST_IN_SLOT = 0xc0;

  /// The variant bytes of legacy shreds, which have no Merkle proof (removed in Agave 3.0).
  public static final int VARIANT_LEGACY_CODE = 0x5a;

  public static final int VARIANT_LEGACY_DATA = 0xa5;

  /// The types of Merkle shreds, in the high nibble of the variant.
  public static final int TYPE_CODE = 0x40;

  public static final int TYPE_CODE_CHAINED = 0x60;
  public static final int TYPE_CODE_CHAINED_RESIGNED = 0x70;
  public static final int TYPE_DATA = 0x80;
  public static final int TYPE_DATA_CHAINED = 0x90;
  public static final int TYPE_DATA_CHAINED_RESIGNED = 0xb0;

  private ShredLayout() {}

  /// Returns whether the byte is a current or former shred variant.
  public static boolean isKnown(int variant) {
    return switch (variant & 0xf0) {
      case TYPE_CODE,
          TYPE_CODE_CHAINED,
          TYPE_CODE_CHAINED_RESIGNED,
          TYPE_DATA,
          TYPE_DATA_CHAINED,
          TYPE_DATA_CHAINED_RESIGNED ->
          true;
      default -> isLegacy(variant);
    };
  }

  /// Returns whether the variant is a legacy one, without a Merkle proof.
  public static boolean isLegacy(int variant) {
    return variant == VARIANT_LEGACY_CODE || variant == VARIANT_LEGACY_DATA;
  }

  /// Returns whether a known variant is that of a data shred rather than a coding shred.
  public static boolean isData(int variant) {
    // The top bit is set in 0x8_, 0x9_, 0xb_ and 0xa5, and clear in 0x4_, 0x6_, 0x7_ and 0x5a.
    return (variant & 0x80) != 0;
  }

  /// Returns whether the shred contains the Merkle root of the previous FEC set.
  public static boolean isChained(int variant) {
    int type = variant & 0xf0;
    return type == TYPE_CODE_CHAINED || type == TYPE_DATA_CHAINED || isResigned(variant);
  }

  /// Returns whether the shred ends with a retransmitter signature.
  public static boolean isResigned(int variant) {
    int type = variant & 0xf0;
    return type == TYPE_CODE_CHAINED_RESIGNED || type == TYPE_DATA_CHAINED_RESIGNED;
  }

  /// Returns the number of Merkle proof entries, or 0 for a legacy shred.
  public static int proofEntries(int variant) {
    return isLegacy(variant) ? 0 : variant & 0x0f;
  }

  /// Returns the size of the shred. Any further bytes of its datagram are ignored.
  public static int shredBytes(int variant) {
    return isData(variant) && !isLegacy(variant) ? DATA_SHRED_BYTES : CODE_SHRED_BYTES;
  }

  /// Returns the size of the headers, which is the offset of the body.
  public static int headerBytes(int variant) {
    return isData(variant) ? DATA_HEADER_BYTES : CODE_HEADER_BYTES;
  }

  /// Returns the end offset of the proof, where the retransmitter signature starts, if there is
  /// one.
  public static int proofEnd(int variant) {
    return shredBytes(variant) - (isResigned(variant) ? SIGNATURE_BYTES : 0);
  }

  /// Returns the offset of the proof, where the bytes covered by the leaf hash end.
  public static int proofOffset(int variant) {
    return proofEnd(variant) - proofEntries(variant) * PROOF_ENTRY_BYTES;
  }

  /// Returns the end offset of the body, where the chained root starts, if there is one.
  public static int bodyEnd(int variant) {
    if (variant == VARIANT_LEGACY_DATA) {
      return CODE_SHRED_BYTES - CODE_HEADER_BYTES;
    }
    return proofOffset(variant) - (isChained(variant) ? ROOT_BYTES : 0);
  }

  /// Returns the offset of the erasure-coded part: after the signature in a data shred (at 0 in a
  /// legacy one), and at the body in a coding shred.
  public static int erasureOffset(int variant) {
    if (!isData(variant)) {
      return CODE_HEADER_BYTES;
    }
    return isLegacy(variant) ? 0 : VARIANT_OFFSET;
  }

  /// Returns the size of the erasure-coded part, which is the same for all shreds of a set.
  public static int erasureBytes(int variant) {
    return bodyEnd(variant) - erasureOffset(variant);
  }

  /// Returns the variant byte of a chained Merkle shred, the only format that current clusters
  /// accept.
  public static int chainedVariant(ShredKind kind, boolean resigned, int proofEntries) {
    int type =
        switch (kind) {
          case DATA -> resigned ? TYPE_DATA_CHAINED_RESIGNED : TYPE_DATA_CHAINED;
          case CODE -> resigned ? TYPE_CODE_CHAINED_RESIGNED : TYPE_CODE_CHAINED;
        };
    return type | proofEntries;
  }
}
