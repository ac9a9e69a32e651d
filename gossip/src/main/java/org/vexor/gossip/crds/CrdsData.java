package org.vexor.gossip.crds;

import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.Octets;

/// The payload of a value in gossip's replicated table, the CRDS (cluster replicated data store).
/// Slots and wallclocks (Unix milliseconds) are below [#LIMIT].
@API(status = API.Status.STABLE)
public sealed interface CrdsData
    permits ContactInfo,
        CrdsData.Vote,
        CrdsData.LowestSlot,
        CrdsData.EpochSlots,
        CrdsData.DuplicateShred,
        CrdsData.SnapshotHashes,
        CrdsData.RestartLastVotedForkSlots,
        CrdsData.RestartHeaviestFork,
        CrdsData.Removed {
  /// Exclusive upper bound of wallclocks and slots, which keeps arithmetic on them from
  /// overflowing.
  long LIMIT = 1_000_000_000_000_000L;

  /// Returns the value type.
  CrdsKind kind();

  /// Returns the identity that signs the value, which Agave calls its origin.
  Pubkey owner();

  /// Returns the creation time by the owner's clock, in Unix milliseconds.
  long wallclockMs();

  /// Distinguishes an owner's values of the same type; 0 for types with one value per owner.
  default int index() {
    return 0;
  }

  /// Returns the key of this value in the CRDS table.
  default CrdsLabel label() {
    return new CrdsLabel(kind(), owner(), index());
  }

  /// A serialized vote transaction.
  record Vote(int index, Pubkey owner, Octets transaction, long wallclockMs) implements CrdsData {
    /// Exclusive upper bound of `index`.
    public static final int COUNT = 32;

    @Override
    public CrdsKind kind() {
      return CrdsKind.VOTE;
    }
  }

  /// The lowest slot in the owner's ledger.
  record LowestSlot(Pubkey owner, long lowest, long wallclockMs) implements CrdsData {
    @Override
    public CrdsKind kind() {
      return CrdsKind.LOWEST_SLOT;
    }
  }

  /// Slots that the owner has completed.
  record EpochSlots(int index, Pubkey owner, List<CompressedSlots> slots, long wallclockMs)
      implements CrdsData {
    /// Exclusive upper bound of `index`.
    public static final int COUNT = 255;

    public EpochSlots {
      slots = List.copyOf(slots);
    }

    @Override
    public CrdsKind kind() {
      return CrdsKind.EPOCH_SLOTS;
    }
  }

  /// A chunk of a proof that a leader signed two versions of a shred. The two unused fields are
  /// preserved because the signature covers them.
  record DuplicateShred(
      int index,
      Pubkey owner,
      long wallclockMs,
      long slot,
      int unused,
      int unusedShredType,
      int chunkCount,
      int chunkIndex,
      Octets chunk)
      implements CrdsData {
    /// Exclusive upper bound of `index`.
    public static final int COUNT = 512;

    @Override
    public CrdsKind kind() {
      return CrdsKind.DUPLICATE_SHRED;
    }
  }

  /// The full snapshot that the owner serves, and the incremental snapshots based on it.
  record SnapshotHashes(Pubkey owner, SlotHash full, List<SlotHash> incremental, long wallclockMs)
      implements CrdsData {
    /// Maximum number of incremental snapshots.
    public static final int MAXIMUM_INCREMENTAL = 25;

    public SnapshotHashes {
      incremental = List.copyOf(incremental);
    }

    @Override
    public CrdsKind kind() {
      return CrdsKind.SNAPSHOT_HASHES;
    }
  }

  /// The slots on the owner's last voted fork, published during a cluster restart.
  record RestartLastVotedForkSlots(
      Pubkey owner, long wallclockMs, SlotOffsets offsets, SlotHash lastVoted, int shredVersion)
      implements CrdsData {
    @Override
    public CrdsKind kind() {
      return CrdsKind.RESTART_LAST_VOTED_FORK_SLOTS;
    }

    /// A set of slots, encoded as offsets below the last voted slot.
    public sealed interface SlotOffsets {
      /// A run-length encoded bit vector.
      record RunLengths(List<Integer> lengths) implements SlotOffsets {
        public RunLengths {
          lengths = List.copyOf(lengths);
        }
      }

      /// An uncompressed bit vector.
      record Raw(Bits bits) implements SlotOffsets {}
    }
  }

  /// The fork that the owner considers heaviest, published during a cluster restart.
  record RestartHeaviestFork(
      Pubkey owner, long wallclockMs, SlotHash last, long observedStake, int shredVersion)
      implements CrdsData {
    @Override
    public CrdsKind kind() {
      return CrdsKind.RESTART_HEAVIEST_FORK;
    }
  }

  /// A value of a type that was removed from the protocol.
  ///
  /// @param body the undecoded bytes after the type tag
  record Removed(CrdsKind kind, Pubkey owner, long wallclockMs, Octets body) implements CrdsData {}

  /// A slot with its snapshot or bank hash.
  record SlotHash(long slot, Hash hash) {}

  /// A bit vector in the encoding of Rust's `BitVec<u8>`, which distinguishes absent from empty
  /// storage.
  ///
  /// @param octets the storage, if present
  record Bits(Optional<Octets> octets, long bitLength) {
    /// Returns the bit at `index`, least significant bit first, or false past the end.
    public boolean get(int index) {
      return index < bitLength
          && octets.isPresent()
          && (octets.get().at(index >> 3) >> (index & 7) & 1) != 0;
    }
  }

  /// A range of slots with a bitmap of the completed ones.
  sealed interface CompressedSlots {
    /// Exclusive upper bound of [#slotCount].
    int MAXIMUM_SLOTS = 16_384;

    /// Returns the slot of the first bit.
    long firstSlot();

    /// Returns the number of slots in the range.
    int slotCount();

    /// A bitmap compressed with raw DEFLATE.
    record Flate2(long firstSlot, int slotCount, Octets deflated) implements CompressedSlots {}

    /// An uncompressed bitmap.
    record Uncompressed(long firstSlot, int slotCount, Bits bits) implements CompressedSlots {}
  }
}
