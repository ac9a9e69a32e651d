package org.vexor.votor.voter;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;
import org.vexor.base.Digests;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.certificate.VoteKind;

/// Encodes and decodes the records of a vote history file. Each has 64 bytes and is little-endian.
/// There are two kinds:
///
/// - Header: the magic `VXVOTR01`, the root slot (u64) and the vote account (32 bytes).
/// - Vote: the type (u64), the slot (u64) and the block ID (32 bytes, zeros if the vote has none).
///
/// These 48 bytes of payload are followed by a checksum: the first 16 bytes of SHA-256(vote
/// account, payload).
final class JournalRecord {
  static final int LENGTH = 64;

  private static final int PAYLOAD_BYTES = 48;
  private static final long MAGIC =
      ByteBuffer.wrap("VXVOTR01".getBytes(StandardCharsets.US_ASCII))
          .order(ByteOrder.LITTLE_ENDIAN)
          .getLong();

  private JournalRecord() {}

  static ByteBuffer header(long root, Pubkey voteAccount) {
    return encode(MAGIC, root, voteAccount.bytes(), voteAccount);
  }

  static ByteBuffer vote(Vote vote, Pubkey voteAccount) {
    return encode(
        vote.kind().tag(), vote.slot(), vote.blockId().orElse(Hash.ZERO).bytes(), voteAccount);
  }

  private static ByteBuffer encode(
      long magicOrType, long slot, byte[] accountOrBlockId, Pubkey voteAccount) {
    ByteBuffer record = ByteBuffer.allocate(LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    record.putLong(magicOrType).putLong(slot).put(accountOrBlockId);
    return record.put(checksum(record.array(), voteAccount)).flip();
  }

  /// Returns the root slot, or empty if this is not a valid header for the account.
  static Optional<Long> readHeader(byte[] record, Pubkey voteAccount) {
    ByteBuffer content = ByteBuffer.wrap(record).order(ByteOrder.LITTLE_ENDIAN);
    return hasValidChecksum(record, voteAccount) && content.getLong() == MAGIC
        ? Optional.of(content.getLong())
        : Optional.empty();
  }

  /// Returns the vote, or empty if this is not a valid record for the account.
  static Optional<Vote> readVote(byte[] record, Pubkey voteAccount) {
    if (!hasValidChecksum(record, voteAccount)) {
      return Optional.empty();
    }
    ByteBuffer content = ByteBuffer.wrap(record).order(ByteOrder.LITTLE_ENDIAN);
    int tag = (int) content.getLong();
    long slot = content.getLong();
    return VoteKind.ofTag(tag)
        .map(
            kind ->
                kind.hasBlockId()
                    ? Vote.of(kind, slot, Hash.of(record, content.position()))
                    : Vote.of(kind, slot));
  }

  private static boolean hasValidChecksum(byte[] record, Pubkey voteAccount) {
    return MessageDigest.isEqual(
        checksum(record, voteAccount), Arrays.copyOfRange(record, PAYLOAD_BYTES, LENGTH));
  }

  private static byte[] checksum(byte[] record, Pubkey voteAccount) {
    MessageDigest sha256 = Digests.sha256();
    sha256.update(voteAccount.bytes());
    sha256.update(record, 0, PAYLOAD_BYTES);
    return Arrays.copyOf(sha256.digest(), LENGTH - PAYLOAD_BYTES);
  }
}
