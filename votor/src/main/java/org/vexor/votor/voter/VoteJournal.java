package org.vexor.votor.voter;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.base.DurableFile;
import org.vexor.base.LockedFile;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.Vote;

/// The append-only file of a vote history: a header and one [JournalRecord] per vote. Each append
/// is synced to disk, and compaction replaces the file atomically. A separate lock file excludes
/// other processes.
final class VoteJournal implements AutoCloseable {
  private final Path file;
  private final Pubkey voteAccount;
  private final LockedFile lock;
  private final List<Vote> votes = new ArrayList<>();
  private FileChannel channel;
  private long root;
  private long voteCount;

  private VoteJournal(Path file, Pubkey voteAccount, LockedFile lock) throws IOException {
    this.file = file;
    this.voteAccount = voteAccount;
    this.lock = lock;
    this.channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  /// Locks and reads the journal of a vote account, creating the directory and file if necessary.
  static VoteJournal open(Path directoryPath, Pubkey voteAccount) throws IOException {
    DurableFile.createDirectories(directoryPath);
    Path file = VoteHistory.fileOf(directoryPath, voteAccount);
    LockedFile lock =
        LockedFile.open(directoryPath.resolve(voteAccount + ".votor-lock"), "vote history " + file);
    try {
      var journal = new VoteJournal(file, voteAccount, lock);
      journal.read();
      DurableFile.syncDirectory(directoryPath);
      return journal;
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private void read() throws IOException {
    long recordCount = channel.size() / JournalRecord.LENGTH;
    if (channel.size() == 0) {
      write(JournalRecord.header(-1, voteAccount));
      root = -1;
      return;
    }
    root =
        JournalRecord.readHeader(recordBytes(0), voteAccount)
            .orElseThrow(
                () ->
                    new IOException(
                        "vote history "
                            + file
                            + " is corrupt or belongs to another account; remove it only if you know the"
                            + " last voted slot"));
    boolean sawInvalid = false;
    for (long index = 1; index < recordCount; index++) {
      Optional<Vote> vote = JournalRecord.readVote(recordBytes(index), voteAccount);
      if (vote.isPresent() && sawInvalid) {
        throw new IOException(
            "vote history "
                + file
                + " is corrupt before its last record, so past votes cannot be recovered");
      }
      // An invalid last record is tolerated: a crash interrupted its write, so its vote was never
      // sent.
      sawInvalid = vote.isEmpty();
      vote.filter(each -> each.slot() >= root).ifPresent(votes::add);
      voteCount = sawInvalid ? voteCount : index;
    }
    channel.truncate((voteCount + 1) * JournalRecord.LENGTH);
    channel.position(channel.size());
  }

  private byte[] recordBytes(long index) throws IOException {
    ByteBuffer recordBytes = ByteBuffer.allocate(JournalRecord.LENGTH);
    long position = index * JournalRecord.LENGTH;
    while (recordBytes.hasRemaining()
        && channel.read(recordBytes, position + recordBytes.position()) >= 0) {
      // Read until the record is complete. At the end of the file, the rest stays zero and fails
      // the checksum.
    }
    return recordBytes.array();
  }

  /// Returns the votes at or above the root slot that the file held when it was opened.
  List<Vote> votes() {
    return votes;
  }

  /// Returns the root (last finalized) slot in the header, or -1 if none has been recorded.
  long root() {
    return root;
  }

  /// Returns the number of votes in the file.
  long voteCount() {
    return voteCount;
  }

  void append(Vote vote) throws IOException {
    write(JournalRecord.vote(vote, voteAccount));
    voteCount++;
  }

  private void write(ByteBuffer recordBytes) throws IOException {
    while (recordBytes.hasRemaining()) {
      channel.write(recordBytes);
    }
    channel.force(true);
  }

  /// Compacts the file: atomically replaces it with one that holds only `newRoot` and the votes in
  /// `kept`.
  void rewrite(long newRoot, List<Vote> kept) throws IOException {
    ByteBuffer content = ByteBuffer.allocate((kept.size() + 1) * JournalRecord.LENGTH);
    content.put(JournalRecord.header(newRoot, voteAccount));
    kept.forEach(vote -> content.put(JournalRecord.vote(vote, voteAccount)));
    channel.close(); // If the replacement fails, later appends must fail too.
    DurableFile.replace(file, content.array());
    channel = FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.APPEND);
    root = newRoot;
    voteCount = kept.size();
  }

  @Override
  public void close() throws IOException {
    channel.close();
    lock.close();
  }
}
