package org.vexor.node.cli.vote;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.send.TransactionFiles;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.certificate.VoteKind;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.solana.vote.VoteParseResult;
import org.vexor.solana.vote.VoteTransactions;
import picocli.CommandLine.Option;

/// The mutually exclusive options of `vexor vote send` that specify the vote. The help of each
/// option starts with the consensus protocol that it applies to, Tower or Alpenglow.
final class VoteContent {
  @Option(
      names = "--like",
      paramLabel = "FILE|BASE64",
      description =
          "Tower: existing vote transaction, of any vote account, whose vote (the TowerSync instruction data) is copied")
  private @Nullable String towerVoteSource;

  @Option(
      names = "--notarize",
      paramLabel = "SLOT:BLOCK_ID",
      description = "Alpenglow: vote to notarize this block; 'vexor run' prints block IDs")
  private @Nullable String notarizeArgument;

  @Option(
      names = "--finalize",
      paramLabel = "SLOT",
      description = "Alpenglow: vote to finalize the notarized block of this slot")
  private @Nullable Long finalizeSlot;

  @Option(names = "--skip", paramLabel = "SLOT", description = "Alpenglow: vote to skip this slot")
  private @Nullable Long skipSlot;

  /// Returns the Alpenglow vote that the options specify, or empty if `--like` selects a Tower
  /// vote.
  Optional<Vote> alpenglowVote() throws ConfigException {
    if (finalizeSlot != null) {
      return Optional.of(Vote.of(VoteKind.FINALIZE, requireValidSlot("--finalize", finalizeSlot)));
    }
    if (skipSlot != null) {
      return Optional.of(Vote.of(VoteKind.SKIP, requireValidSlot("--skip", skipSlot)));
    }
    return notarizeArgument == null
        ? Optional.empty()
        : Optional.of(parseNotarize(notarizeArgument));
  }

  private static long requireValidSlot(String option, long slot) throws ConfigException {
    if (slot < 0) {
      throw new ConfigException(option + " " + slot + " is not a valid slot");
    }
    return slot;
  }

  private static Vote parseNotarize(String text) throws ConfigException {
    int colon = text.indexOf(':');
    try {
      long slot = Long.parseLong(text.substring(0, Math.max(0, colon)));
      return Vote.of(
          VoteKind.NOTARIZE,
          requireValidSlot("--notarize", slot),
          Hash.fromBase58(text.substring(colon + 1)));
    } catch (IllegalArgumentException e) {
      throw new ConfigException(
          "--notarize \"" + text + "\" is not SLOT:BLOCK_ID, as in 460000001:9h8mZL...", e);
    }
  }

  /// Reads the Tower vote that `--like` specifies.
  VoteParseResult.Vote readTowerVote() throws ConfigException {
    TransactionView view =
        TransactionFiles.transaction(towerVoteSource == null ? "" : towerVoteSource);
    if (VoteTransactions.read(view) instanceof VoteParseResult.Vote vote) {
      return vote;
    }
    throw new ConfigException(
        "--like is not a valid vote transaction: " + VoteTransactions.read(view));
  }
}
