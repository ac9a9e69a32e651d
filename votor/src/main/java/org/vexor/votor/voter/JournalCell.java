package org.vexor.votor.voter;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.certificate.VoteKind;

/// The 64-byte little-endian records of a vote history file.
///
/// - Header: `VXVOTR01`, root slot u64, vote account (32 bytes).
/// - Vote: type u64, slot u64, block id (32 bytes, or zeros).
///
/// Both end with a checksum: the first 16 bytes of the SHA-256 of the vote account and the
/// preceding 48 bytes.
final class JournalCell {
  static final int LENGTH = 64;

  private static final int CONTENT = 48;
  private static final long MAGIC =
      ByteBuffer.wrap("VXVOTR01".getBytes(StandardCharsets.US_ASCII))
          .order(ByteOrder.LITTLE_ENDIAN)
          .getLong();

  private JournalCell() {}

  static ByteBuffer head(long root, Pubkey voteAccount) {
    return seal(MAGIC, root, voteAccount.bytes(), voteAccount);
  }

  static ByteBuffer vote(Vote vote, Pubkey voteAccount) {
    return seal(
        vote.kind().tag(), vote.slot(), vote.blockId().orElse(Hash.ZERO).bytes(), voteAccount);
  }

  private static ByteBuffer seal(long first, long slot, byte[] rest, Pubkey voteAccount) {
    ByteBuffer cell = ByteBuffer.allocate(LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    cell.putLong(first).putLong(slot).put(rest);
    return cell.put(digest(cell.array(), voteAccount)).flip();
  }

  /// Returns the root slot, or empty if this is not a valid header for the account.
  static Optional<Long> readHead(byte[] cell, Pubkey voteAccount) {
    ByteBuffer content = ByteBuffer.wrap(cell).order(ByteOrder.LITTLE_ENDIAN);
    return isSealed(cell, voteAccount) && content.getLong() == MAGIC
        ? Optional.of(content.getLong())
        : Optional.empty();
  }

  /// Returns the vote, or empty if this is not a valid record for the account.
  static Optional<Vote> readVote(byte[] cell, Pubkey voteAccount) {
    if (!isSealed(cell, voteAccount)) {
      return Optional.empty();
    }
    ByteBuffer content = ByteBuffer.wrap(cell).order(ByteOrder.LITTLE_ENDIAN);
    int tag = (int) content.getLong();
    long slot = content.getLong();
    return VoteKind.ofTag(tag)
        .map(
            kind ->
                kind.isOfBlock()
                    ? Vote.of(kind, slot, Hash.of(cell, content.position()))
                    : Vote.of(kind, slot));
  }

  private static boolean isSealed(byte[] cell, Pubkey voteAccount) {
    return MessageDigest.isEqual(
        digest(cell, voteAccount), Arrays.copyOfRange(cell, CONTENT, LENGTH));
  }

  private static byte[] digest(byte[] cell, Pubkey voteAccount) {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      sha256.update(voteAccount.bytes());
      sha256.update(cell, 0, CONTENT);
      return Arrays.copyOf(sha256.digest(), LENGTH - CONTENT);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JDK", e);
    }
  }
}
