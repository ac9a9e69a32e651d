package org.vexor.tpu.vote;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.vexor.base.DurableFile;
import org.vexor.base.LockedFile;
import org.vexor.solana.Pubkey;
import org.vexor.solana.vote.TowerSync;

/// Double-vote protection that survives crashes and restarts: a [VoteGate] that records the last
/// vote in a file.
///
/// The file has two checksummed records ("cells"). They are written alternately and synced before
/// [#admit] returns, so a torn write leaves the previous vote intact. The file is locked against
/// other processes. Not thread-safe.
public final class VoteGuard implements VoteGate, AutoCloseable {
  private final Path file;
  private final LockedFile lock;
  private final FileChannel channel;
  private final Pubkey voteAccount;
  private long sequence;
  private Optional<LastVote> last;

  private VoteGuard(
      Path file, LockedFile lock, Pubkey voteAccount, Optional<GuardCell> newestCell) {
    this.file = file;
    this.lock = lock;
    this.channel = lock.channel();
    this.voteAccount = voteAccount;
    this.sequence = newestCell.map(GuardCell::sequence).orElse(0L);
    this.last = newestCell.map(GuardCell::vote);
  }

  /// Opens the vote history of a vote account. The history is empty if the directory has no file
  /// for that account. An empty history admits any vote, so check first that [#fileOf] exists,
  /// unless the account has never voted.
  ///
  /// @param directory a directory on a disk that honors fsync; created if it is missing
  /// @throws IOException if the file is locked, unreadable or corrupt. The last vote is then
  ///   unknown, so no vote may be sent.
  public static VoteGuard open(Path directory, Pubkey voteAccount) throws IOException {
    DurableFile.createDirectories(directory);
    Path file = fileOf(directory, voteAccount);
    LockedFile lock = LockedFile.open(file, "vote history " + file);
    try {
      Optional<GuardCell> newestCell = readNewestCell(lock.channel(), file, voteAccount);
      DurableFile.syncDirectory(directory);
      return new VoteGuard(file, lock, voteAccount, newestCell);
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /// Returns the file in `directory` that holds the history of a vote account. It need not exist.
  public static Path fileOf(Path directory, Pubkey voteAccount) {
    return directory.resolve(voteAccount + ".vote-guard");
  }

  private static Optional<GuardCell> readNewestCell(
      FileChannel channel, Path file, Pubkey voteAccount) throws IOException {
    Optional<GuardCell> newestCell = Optional.empty();
    boolean hasNonZeroBytes = false;
    for (int index = 0; index < GuardCell.CELLS; index++) {
      ByteBuffer bytes = ByteBuffer.allocate(GuardCell.LENGTH);
      long fileOffset = (long) index * GuardCell.LENGTH;
      while (bytes.hasRemaining() && channel.read(bytes, fileOffset + bytes.position()) >= 0) {
        // Read until the buffer is full or the file ends. A short file leaves zeros, which are not
        // a valid cell.
      }
      hasNonZeroBytes |= !Arrays.equals(bytes.array(), new byte[GuardCell.LENGTH]);
      Optional<GuardCell> cell = GuardCell.parse(bytes.array(), voteAccount);
      if (cell.isPresent()
          && (newestCell.isEmpty() || cell.get().sequence() > newestCell.get().sequence())) {
        newestCell = cell;
      }
    }
    if (newestCell.isEmpty() && hasNonZeroBytes) {
      throw new IOException(
          "vote history "
              + file
              + " has no vote of "
              + voteAccount
              + ": it is corrupt or belongs to another account; remove it only if you know"
              + " the last voted slot");
    }
    return newestCell;
  }

  /// Checks a vote, and syncs it to disk if it is admitted.
  ///
  /// @throws IOException if the write fails; the vote must not be sent, and the guard must be
  ///   reopened
  @Override
  public GuardVerdict admit(TowerSync tower) throws IOException {
    GuardVerdict verdict = VoteGate.judge(tower, last);
    if (verdict == GuardVerdict.ADMITTED) {
      writeVote(LastVote.of(tower));
    }
    return verdict;
  }

  private void writeVote(LastVote vote) throws IOException {
    // Update the last vote before the write, because a failed write may still have reached the
    // disk.
    last = Optional.of(vote);
    sequence++;
    ByteBuffer bytes = ByteBuffer.wrap(new GuardCell(sequence, vote).serialize(voteAccount));
    long fileOffset = sequence % GuardCell.CELLS * GuardCell.LENGTH;
    while (bytes.hasRemaining()) {
      channel.write(bytes, fileOffset + bytes.position());
    }
    channel.force(true);
  }

  @Override
  public Optional<LastVote> last() {
    return last;
  }

  /// The path of the vote history file.
  public Path file() {
    return file;
  }

  /// Closes the file, which releases its lock.
  @Override
  public void close() throws IOException {
    lock.close();
  }
}
