package org.vexor.solana.certificate;

import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.solana.Hash;
import org.vexor.solana.codec.WireWriter;

/// An unsigned Alpenglow vote. A validator signs its [#payload].
///
/// @param blockId present for the types that refer to a block
@API(status = API.Status.STABLE)
public record Vote(VoteKind kind, long slot, Optional<Hash> blockId) {
  private static final int SLOT_PAYLOAD = 1 + Long.BYTES + Short.BYTES;

  /// @throws IllegalArgumentException if `blockId` does not match the type
  public Vote {
    if (kind.hasBlockId() != blockId.isPresent()) {
      throw new IllegalArgumentException(
          kind + (kind.hasBlockId() ? " needs a block id" : " must not have a block id"));
    }
  }

  /// Creates a vote for a block.
  public static Vote of(VoteKind kind, long slot, Hash blockId) {
    return new Vote(kind, slot, Optional.of(blockId));
  }

  /// Creates a vote that refers only to a slot.
  public static Vote of(VoteKind kind, long slot) {
    return new Vote(kind, slot, Optional.empty());
  }

  /// Returns the bytes to sign: tag u8, slot u64, the block id if any, and the shred version u16,
  /// which binds the vote to one cluster.
  public byte[] payload(int shredVersion) {
    byte[] payload = new byte[SLOT_PAYLOAD + (blockId.isPresent() ? Hash.LENGTH : 0)];
    var writer = new WireWriter(payload);
    writer.u8(kind.tag());
    writer.u64(slot);
    blockId.ifPresent(id -> writer.bytes(id.bytes()));
    writer.u16(shredVersion);
    return payload;
  }

  @Override
  public String toString() {
    return kind + " " + slot + blockId.map(id -> " " + id).orElse("");
  }
}
