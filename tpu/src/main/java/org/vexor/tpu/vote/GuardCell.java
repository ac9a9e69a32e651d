package org.vexor.tpu.vote;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import org.vexor.base.Digests;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;

/// One fixed-size record ("cell") of the [VoteGuard] file. The layout is little-endian: magic (8
/// bytes), sequence u64, slot u64, has-root u64, root u64, bank hash (32 bytes), vote account (32
/// bytes), the SHA-256 of the preceding bytes (32 bytes), and zero padding.
///
/// @param sequence starts at 1; of a file's two cells, the one with the higher sequence is newer
record GuardCell(long sequence, LastVote vote) {
  /// The number of cells in a file.
  static final int CELLS = 2;

  /// The size of a cell in bytes. It fills one sector of most disks, so that writing one cell
  /// cannot damage the other.
  static final int LENGTH = 512;

  private static final byte[] MAGIC = "VXVOTE01".getBytes(StandardCharsets.US_ASCII);
  private static final int CONTENT_LENGTH = 8 + 4 * Long.BYTES + Hash.LENGTH + Pubkey.LENGTH;

  byte[] serialize(Pubkey voteAccount) {
    ByteBuffer cell = ByteBuffer.allocate(LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    cell.put(MAGIC).putLong(sequence).putLong(vote.slot());
    cell.putLong(vote.root().isPresent() ? 1 : 0).putLong(vote.root().orElse(0));
    cell.put(vote.bankHash().bytes()).put(voteAccount.bytes());
    return cell.put(digest(cell.array())).array();
  }

  /// Decodes a cell. Returns empty unless the bytes are an intact cell of this vote account.
  static Optional<GuardCell> parse(byte[] bytes, Pubkey voteAccount) {
    ByteBuffer cell = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    byte[] magic = new byte[MAGIC.length];
    cell.get(magic);
    byte[] digest = Arrays.copyOfRange(bytes, CONTENT_LENGTH, CONTENT_LENGTH + Hash.LENGTH);
    if (!Arrays.equals(magic, MAGIC)
        || !MessageDigest.isEqual(digest, digest(bytes))
        || !voteAccount.matches(bytes, CONTENT_LENGTH - Pubkey.LENGTH)) {
      return Optional.empty();
    }
    long sequence = cell.getLong();
    long slot = cell.getLong();
    boolean hasRoot = cell.getLong() == 1;
    long root = cell.getLong();
    return Optional.of(
        new GuardCell(
            sequence,
            new LastVote(
                slot,
                hasRoot ? OptionalLong.of(root) : OptionalLong.empty(),
                Hash.of(bytes, cell.position()))));
  }

  private static byte[] digest(byte[] cell) {
    MessageDigest sha256 = Digests.sha256();
    sha256.update(cell, 0, CONTENT_LENGTH);
    return sha256.digest();
  }
}
