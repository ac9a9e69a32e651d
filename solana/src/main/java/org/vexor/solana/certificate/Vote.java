package org.vexor.solana.certificate;

import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.solana.codec.WireWriter;

/// One statement about a slot. Unsigned: a signature is made over its [#payload].
///
/// @param blockId of the block that it is about, for the kinds that are about one
public record Vote(VoteKind kind, long slot, Optional<Hash> blockId) {
  private static final int SLOT_PAYLOAD = 1 + Long.BYTES + Short.BYTES;

  /// @throws IllegalArgumentException when a block is missing, or named where there is none
  public Vote {
    if (kind.isOfBlock() != blockId.isPresent()) {
      throw new IllegalArgumentException(
          kind + (kind.isOfBlock() ? " needs a block id" : " must not have a block id"));
    }
  }

  /// About a block.
  public static Vote of(VoteKind kind, long slot, Hash blockId) {
    return new Vote(kind, slot, Optional.of(blockId));
  }

  /// About a slot.
  public static Vote of(VoteKind kind, long slot) {
    return new Vote(kind, slot, Optional.empty());
  }

  /// What is signed: tag u8, slot u64, block id if there is one, shred version u16, so that a vote
  /// counts in one cluster only.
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
