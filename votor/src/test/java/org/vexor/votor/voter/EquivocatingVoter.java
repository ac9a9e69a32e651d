package org.vexor.votor.voter;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.certificate.VoteKind;

/// A program that tries to cast votes that conflict with those of its earlier runs. It prints each
/// vote that its [VoteHistory] admits to standard output, which stands in for the network.
///
/// The arguments are the history directory, the vote account and the number of the run.
final class EquivocatingVoter {
  private EquivocatingVoter() {}

  public static void main(String[] arguments) throws IOException {
    int run = Integer.parseInt(arguments[2]);
    byte[] id = new byte[32];
    Arrays.fill(id, (byte) (run + 1));
    Hash block = Hash.of(id);
    var out = new FileOutputStream(FileDescriptor.out);
    var history = VoteHistory.open(Path.of(arguments[0]), Pubkey.fromBase58(arguments[1]));
    for (long slot = 1; slot < 100_000; slot++) {
      Vote[] attempts = {
        run % 3 == 0 ? Vote.of(VoteKind.SKIP, slot) : Vote.of(VoteKind.NOTARIZE, slot, block),
        run % 2 == 0 ? Vote.of(VoteKind.FINALIZE, slot) : Vote.of(VoteKind.SKIP_FALLBACK, slot)
      };
      for (Vote attempt : attempts) {
        if (history.admit(attempt) == Admission.ADMITTED) {
          out.write((attempt + "\n").getBytes(StandardCharsets.UTF_8));
        }
      }
    }
  }
}
