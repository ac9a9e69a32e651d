package org.vexor.votor.voter;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.CastVotes;
import org.vexor.solana.certificate.Vote;

/// Records the votes of one vote account, to prevent equivocation across restarts. Not thread-safe.
@API(status = API.Status.STABLE)
public final class VoteHistory implements AutoCloseable {
  /// When the root advances, the file is compacted if it has more than this many vote records.
  private static final int COMPACTION_THRESHOLD = 512;

  private final Optional<VoteJournal> journal;
  private final TreeMap<Long, CastVotes> bySlot = new TreeMap<>();
  private final List<Vote> votes = new ArrayList<>();
  private long root;

  private VoteHistory(Optional<VoteJournal> journal, long root) {
    this.journal = journal;
    this.root = root;
  }

  /// Creates a history that is not persisted, for clusters that live only as long as the process.
  public static VoteHistory inMemory() {
    return new VoteHistory(Optional.empty(), -1);
  }

  /// Opens or creates the history of a vote account. A new history admits any vote, so check first
  /// that [#fileOf] exists, unless the account has never voted.
  ///
  /// @param directory created if missing; must be on storage that honours fsync
  /// @throws IOException if the file is locked by another process, unreadable or corrupt; the node
  ///   must not vote then, since its earlier votes are unknown
  public static VoteHistory open(Path directory, Pubkey voteAccount) throws IOException {
    VoteJournal journal = VoteJournal.open(directory, voteAccount);
    VoteHistory history = new VoteHistory(Optional.of(journal), journal.root());
    journal.votes().forEach(history::addToMemory);
    return history;
  }

  /// Returns the file in `directory` that holds the history of a vote account. It need not exist.
  public static Path fileOf(Path directory, Pubkey voteAccount) {
    return directory.resolve(voteAccount + ".votor-history");
  }

  private CastVotes.Joining addToMemory(Vote vote) {
    CastVotes.Joining result = bySlot.computeIfAbsent(vote.slot(), _ -> new CastVotes()).add(vote);
    if (result == CastVotes.Joining.NEW) {
      votes.add(vote);
    }
    return result;
  }

  /// Checks a vote against the history. An admitted vote is recorded, and synced to disk before
  /// this method returns.
  ///
  /// @throws IOException if the write fails; neither this nor any other vote may be sent until the
  ///   history is reopened
  public Admission admit(Vote vote) throws IOException {
    if (vote.slot() <= root) {
      return Admission.TOO_OLD;
    }
    // Record the vote in memory first, because a write that fails may still have reached the disk.
    return switch (addToMemory(vote)) {
      case REPEATED -> Admission.REPEATED;
      case CONTRADICTING -> Admission.CONTRADICTING;
      case NEW -> {
        if (journal.isPresent()) {
          journal.get().append(vote);
        }
        yield Admission.ADMITTED;
      }
    };
  }

  /// Returns the votes cast in a slot. The caller must not modify the result.
  public CastVotes of(long slot) {
    return bySlot.getOrDefault(slot, new CastVotes());
  }

  /// Returns all retained votes, in the order in which they were cast.
  public List<Vote> votes() {
    return List.copyOf(votes);
  }

  /// Returns the root, the last finalized slot, or -1 if none is known. No votes are admitted at or
  /// below it.
  public long root() {
    return root;
  }

  /// Advances the root to a finalized slot, and discards the votes below it.
  ///
  /// @throws IOException if compacting the file fails; no vote may be sent until the history is
  ///   reopened
  public void finish(long slot) throws IOException {
    if (slot <= root) {
      return;
    }
    root = slot;
    // Keep the votes in the root slot itself, which determine how to vote in the next slot.
    bySlot.headMap(slot).clear();
    votes.removeIf(vote -> vote.slot() < slot);
    if (journal.isPresent() && journal.get().voteCount() > COMPACTION_THRESHOLD) {
      journal.get().rewrite(root, votes);
    }
  }

  /// Closes the file and releases its lock.
  @Override
  public void close() throws IOException {
    if (journal.isPresent()) {
      journal.get().close();
    }
  }
}
