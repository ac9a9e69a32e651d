package org.vexor.gossip.crds;

import org.vexor.solana.transaction.InstructionCursor;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.solana.transaction.WellKnownPrograms;

/// Recognizes vote transactions. Peers drop any packet whose vote value holds another kind of
/// transaction (agave gossip/src/crds_data.rs, vote/src/vote_parser.rs).
final class VoteRule {
  /// A bit set, indexed by instruction tag, of the vote program's voting instructions: Vote,
  /// UpdateVoteState, CompactUpdateVoteState, TowerSync, and the Switch variant of each.
  private static final int VOTE_INSTRUCTIONS =
      1 << 2 | 1 << 6 | 1 << 8 | 1 << 9 | 1 << 12 | 1 << 13 | 1 << 14 | 1 << 15;

  private VoteRule() {}

  /// Returns whether the first instruction calls the vote program, has an account, and starts with
  /// a little-endian u32 tag that is in [#VOTE_INSTRUCTIONS].
  static boolean isVote(TransactionView transaction) {
    InstructionCursor firstInstruction = new InstructionCursor().wrap(transaction);
    if (!firstInstruction.next()
        || firstInstruction.accountCount() == 0
        || firstInstruction.dataLength() < Integer.BYTES) {
      return false;
    }
    byte[] bytes = transaction.bytes();
    int dataOffset = firstInstruction.dataOffset();
    int programIndex = firstInstruction.programIndex();
    return programIndex < transaction.accountCount()
        && (bytes[firstInstruction.accountsOffset()] & 0xff) < transaction.accountCount()
        && WellKnownPrograms.VOTE.matches(bytes, transaction.accountOffset(programIndex))
        && bytes[dataOffset + 1] == 0
        && bytes[dataOffset + 2] == 0
        && bytes[dataOffset + 3] == 0
        && bytes[dataOffset] >= 0
        && bytes[dataOffset] < Integer.SIZE
        && (VOTE_INSTRUCTIONS >>> bytes[dataOffset] & 1) == 1;
  }
}
