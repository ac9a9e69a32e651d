package org.vexor.gossip.crds;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.gossip.crds.CrdsData.Bits;
import org.vexor.gossip.crds.CrdsData.CompressedSlots;
import org.vexor.gossip.crds.CrdsData.RestartLastVotedForkSlots.SlotOffsets;
import org.vexor.gossip.crds.CrdsData.SlotHash;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.codec.WireFailure;
import org.vexor.solana.codec.WireReader;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;

/// Decodes and validates CRDS values. Not thread-safe.
///
/// An invalid value puts the [WireReader] into its failed state, so the caller can check once at
/// the end and then get the reason from [#refusal]. The rules are those of `Sanitize` in agave
/// gossip/src/crds_data.rs.
public final class CrdsReader {
  private static final int MAX_PACKET_BYTES = 1232;
  private static final int MIN_SLOT_RANGE_BYTES =
      4 + 8 + 8 + 8; // tag, first slot, slot count, vector length

  private final ValidationError validationError = new ValidationError();
  private final TransactionView transaction = new TransactionView();
  private final DecodedValues cache;

  /// Creates a reader that caches only the last value.
  public CrdsReader() {
    this(new DecodedValues(1));
  }

  /// Creates a reader that returns the cached instance for recently decoded bytes.
  public CrdsReader(DecodedValues cache) {
    this.cache = cache;
  }

  /// Decodes one value and copies its bytes. The result is valid only if `in.ok()` is still true.
  ///
  /// @param source the array that `in` wraps; its indexes must equal the reader's segment offsets
  public CrdsValue readValue(WireReader in, byte[] source) {
    validationError.clear();
    int start = (int) in.segmentOffset();
    CrdsValue cached = in.ok() ? cache.find(source, start, start + (int) in.remaining()) : null;
    if (cached != null) {
      in.skip(cached.length());
      return cached;
    }
    in.skip(Signature.LENGTH);
    CrdsData data = read(in, source);
    if (in.ok() && validationError.reason() != GossipRefusal.NONE) {
      in.fail(WireFailure.REJECTED);
    }
    int end = in.ok() ? (int) in.segmentOffset() : start;
    CrdsValue value = CrdsValue.copyOf(source, start, end - start, data);
    if (in.ok()) {
      cache.add(value);
    }
    return value;
  }

  /// Returns why `in` failed: this reader's validation error, or else the wire error. Clears the
  /// validation error, so that it is not reported for a later packet that contains no values.
  public GossipRefusal refusal(WireReader in) {
    GossipRefusal invalid = validationError.reason();
    validationError.clear();
    return invalid != GossipRefusal.NONE ? invalid : toRefusal(in.failure());
  }

  private static GossipRefusal toRefusal(WireFailure failure) {
    return switch (failure) {
      case NONE -> GossipRefusal.NONE;
      case PAST_END -> GossipRefusal.TRUNCATED;
      case TRAILING_BYTES -> GossipRefusal.TRAILING_BYTES;
      case LENGTH_BEYOND_BOUND -> GossipRefusal.COUNT_BEYOND_BOUND;
      case NOT_CANONICAL, TOO_LARGE, BAD_OPTION_TAG -> GossipRefusal.NOT_CANONICAL;
      case REJECTED -> GossipRefusal.OUT_OF_RANGE;
    };
  }

  private CrdsData read(WireReader in, byte[] source) {
    Optional<CrdsKind> parsedKind = CrdsKind.ofTag(in.u32());
    if (parsedKind.isEmpty()) {
      return rejectUnknownKind(in);
    }
    CrdsKind kind = parsedKind.get();
    CrdsData data =
        switch (kind) {
          case CONTACT_INFO -> ContactInfoCodec.read(in, validationError);
          case VOTE -> vote(in, source);
          case LOWEST_SLOT -> lowestSlot(in);
          case EPOCH_SLOTS -> epochSlots(in);
          case DUPLICATE_SHRED -> duplicateShred(in);
          case SNAPSHOT_HASHES -> snapshotHashes(in);
          case RESTART_LAST_VOTED_FORK_SLOTS -> lastVotedForkSlots(in);
          case RESTART_HEAVIEST_FORK ->
              new CrdsData.RestartHeaviestFork(
                  Wire.pubkey(in), in.u64(), slotHash(in), in.u64(), in.u16());
          case LEGACY_CONTACT_INFO,
              LEGACY_SNAPSHOT_HASHES,
              ACCOUNTS_HASHES,
              LEGACY_VERSION,
              VERSION,
              NODE_INSTANCE ->
              RemovedReader.read(kind, in);
        };
    if (!kind.isRemoved()) {
      requireBelowLimit(data.wallclockMs());
    }
    return data;
  }

  /// Fails the reader for an unknown type tag, and returns a placeholder that callers discard.
  private CrdsData rejectUnknownKind(WireReader in) {
    if (in.ok()) {
      validationError.set(GossipRefusal.UNKNOWN_VALUE);
      in.fail(WireFailure.REJECTED);
    }
    return new CrdsData.Removed(CrdsKind.LEGACY_VERSION, Pubkey.ZERO, 0, Octets.EMPTY);
  }

  private CrdsData vote(WireReader in, byte[] source) {
    int index = requireBelow(in.u8(), CrdsData.Vote.COUNT);
    Pubkey owner = Wire.pubkey(in);
    Octets bytes = Octets.EMPTY;
    if (in.ok()) {
      int start = (int) in.segmentOffset();
      int limit = start + (int) in.remaining();
      if (transaction.parse(source, start, limit) == TransactionRefusal.NONE
          && transaction.version() == TransactionView.LEGACY
          && isAcceptable(transaction.sanitize())
          && VoteRule.isVote(transaction)) {
        bytes = Octets.of(source, start, transaction.length());
        in.skip(transaction.length());
      } else {
        validationError.set(GossipRefusal.TRANSACTION);
        in.fail(WireFailure.REJECTED);
      }
    }
    return new CrdsData.Vote(index, owner, bytes, in.u64());
  }

  /// Returns whether gossip accepts a vote transaction with this sanitize result. Duplicate
  /// accounts and exceeded runtime limits are accepted: gossip relays such a vote, and only the
  /// runtime rejects it.
  private static boolean isAcceptable(TransactionRefusal refusal) {
    return switch (refusal) {
      case NONE, DUPLICATE_ACCOUNT, TOO_MANY_INSTRUCTIONS, TOO_MANY_ACCOUNTS -> true;
      default -> false;
    };
  }

  /// Decodes a `LowestSlot`, whose deprecated fields must be zero or empty.
  private CrdsData lowestSlot(WireReader in) {
    requireBelow(in.u8(), 1);
    Pubkey owner = Wire.pubkey(in);
    long root = in.u64();
    long lowest = requireBelowLimit(in.u64());
    long slots = in.u64();
    long stash = in.u64();
    if (root != 0 || slots != 0 || stash != 0) {
      validationError.set(GossipRefusal.OUT_OF_RANGE);
      in.fail(WireFailure.REJECTED);
    }
    return new CrdsData.LowestSlot(owner, lowest, in.u64());
  }

  private CrdsData epochSlots(WireReader in) {
    int index = requireBelow(in.u8(), CrdsData.EpochSlots.COUNT);
    Pubkey owner = Wire.pubkey(in);
    int count = in.vecLength(MIN_SLOT_RANGE_BYTES, MAX_PACKET_BYTES);
    var slots = new ArrayList<CompressedSlots>(count);
    for (int i = 0; i < count && in.ok(); i++) {
      slots.add(compressedSlots(in));
    }
    return new CrdsData.EpochSlots(index, owner, slots, in.u64());
  }

  private CompressedSlots compressedSlots(WireReader in) {
    // Variant 0 is a DEFLATE-compressed bitmap, and variant 1 an uncompressed one.
    int variant = in.u32();
    long first = requireBelowLimit(in.u64());
    long count = in.u64();
    if (Long.compareUnsigned(count, CompressedSlots.MAXIMUM_SLOTS) >= 0) {
      validationError.set(GossipRefusal.OUT_OF_RANGE);
      count = 0;
    }
    if (variant == 0) {
      return new CompressedSlots.Flate2(
          first, (int) count, Wire.octets(in, in.vecLength(1, MAX_PACKET_BYTES)));
    }
    Bits bits = bits(in);
    if (variant != 1 || bits.bitLength() % 8 != 0) {
      validationError.set(GossipRefusal.OUT_OF_RANGE);
    }
    return new CompressedSlots.Uncompressed(first, (int) count, bits);
  }

  private CrdsData duplicateShred(WireReader in) {
    int index = requireBelow(in.u16(), CrdsData.DuplicateShred.COUNT);
    Pubkey owner = Wire.pubkey(in);
    long wallclockMs = in.u64();
    long slot = requireBelowLimit(in.u64());
    int unused = in.u32();
    int unusedShredType = in.u8();
    int chunkCount = in.u8();
    int chunkIndex = in.u8();
    if (chunkIndex >= chunkCount && in.ok()) {
      validationError.set(GossipRefusal.OUT_OF_RANGE);
    }
    Octets chunk = Wire.octets(in, in.vecLength(1, MAX_PACKET_BYTES));
    return new CrdsData.DuplicateShred(
        index, owner, wallclockMs, slot, unused, unusedShredType, chunkCount, chunkIndex, chunk);
  }

  private CrdsData snapshotHashes(WireReader in) {
    Pubkey owner = Wire.pubkey(in);
    SlotHash full = slotHash(in);
    int count = in.vecLength(8 + Hash.LENGTH, CrdsData.SnapshotHashes.MAXIMUM_INCREMENTAL);
    var incremental = new ArrayList<SlotHash>(count);
    for (int i = 0; i < count; i++) {
      SlotHash next = slotHash(in);
      if (next.slot() <= full.slot()) {
        validationError.set(GossipRefusal.OUT_OF_RANGE);
      }
      incremental.add(next);
    }
    return new CrdsData.SnapshotHashes(owner, full, incremental, in.u64());
  }

  private CrdsData lastVotedForkSlots(WireReader in) {
    Pubkey owner = Wire.pubkey(in);
    long wallclockMs = in.u64();
    SlotOffsets offsets = offsets(in);
    return new CrdsData.RestartLastVotedForkSlots(
        owner, wallclockMs, offsets, slotHash(in), in.u16());
  }

  /// Decodes slot offsets: variant 0 is run-length encoded, and variant 1 is a raw bit vector.
  private SlotOffsets offsets(WireReader in) {
    int variant = in.u32();
    if (variant == 0) {
      int count = in.vecLength(1, MAX_PACKET_BYTES);
      List<Integer> lengths = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        lengths.add(in.varintU16());
      }
      return new SlotOffsets.RunLengths(lengths);
    }
    if (variant != 1) {
      validationError.set(GossipRefusal.OUT_OF_RANGE);
    }
    return new SlotOffsets.Raw(bits(in));
  }

  private Bits bits(WireReader in) {
    boolean present = in.option();
    int count = present ? in.vecLength(1, MAX_PACKET_BYTES) : 0;
    Octets octets = Wire.octets(in, count);
    long bitLength = in.u64();
    if (bitLength < 0 || bitLength > 8L * count) {
      validationError.set(GossipRefusal.OUT_OF_RANGE);
    }
    return new Bits(present ? Optional.of(octets) : Optional.empty(), bitLength);
  }

  private SlotHash slotHash(WireReader in) {
    return new SlotHash(requireBelowLimit(in.u64()), Wire.hash(in));
  }

  private int requireBelow(int value, int bound) {
    if (value >= bound) {
      validationError.set(GossipRefusal.OUT_OF_RANGE);
    }
    return value;
  }

  private long requireBelowLimit(long value) {
    if (Long.compareUnsigned(value, CrdsData.LIMIT) >= 0) {
      validationError.set(GossipRefusal.OUT_OF_RANGE);
    }
    return value;
  }
}
