package org.vexor.votor.voter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.CastVotes;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.certificate.VoteKind;
import org.vexor.testkit.Fixtures;

final class VoteHistoryTest {
  private static final Pubkey ACCOUNT = Pubkey.of(filled(7));
  private static final Hash BLOCK = Hash.of(filled(1));
  private static final Hash OTHER_BLOCK = Hash.of(filled(2));

  @TempDir private Path directory;

  private static byte[] filled(int value) {
    byte[] bytes = new byte[32];
    Arrays.fill(bytes, (byte) value);
    return bytes;
  }

  private Path file() {
    return directory.resolve(ACCOUNT + ".votor-history");
  }

  private void assertAdmission(Admission expected, VoteHistory history, Vote vote)
      throws IOException {
    assertEquals(expected, history.admit(vote), vote::toString);
  }

  /// The hex dump of a history file that release 0.1.0 wrote, with a notarize vote for slot 10 and
  /// a skip vote for slot 11.
  private static final String VERSION_1_FILE =
      "5658564f54523031ffffffffffffffff070707070707070707070707070707070707070707070707"
          + "0707070707070707187d4939350fb469f61fcec3b6af9baa01000000000000000a00000000000000"
          + "0101010101010101010101010101010101010101010101010101010101010101376b9245dda926bc"
          + "7d0093eff9d49a7703000000000000000b0000000000000000000000000000000000000000000000"
          + "00000000000000000000000000000000bf419b853e02f27577c9ce4814c98f6d";

  @Test
  void opensAFileOfVersion1() throws IOException {
    Files.write(file(), HexFormat.of().parseHex(VERSION_1_FILE));
    try (VoteHistory history = VoteHistory.open(directory, ACCOUNT)) {
      assertAdmission(
          Admission.CONTRADICTING, history, Vote.of(VoteKind.NOTARIZE, 10, OTHER_BLOCK));
      assertAdmission(Admission.CONTRADICTING, history, Vote.of(VoteKind.NOTARIZE, 11, BLOCK));
      assertAdmission(Admission.ADMITTED, history, Vote.of(VoteKind.NOTARIZE, 12, BLOCK));
    }
  }

  /// The sample was compacted at root 600, and then received the votes for slots 601 and 602.
  @Test
  void opensACompactedFileOfTheFirstRelease() throws IOException {
    Fixtures.copyResource(getClass(), "vote-history-c46e6e7.dat", file());
    try (VoteHistory history = VoteHistory.open(directory, ACCOUNT)) {
      assertEquals(600, history.root());
      assertEquals(
          List.of(
              Vote.of(VoteKind.NOTARIZE, 600, BLOCK),
              Vote.of(VoteKind.FINALIZE, 600),
              Vote.of(VoteKind.SKIP, 601),
              Vote.of(VoteKind.NOTARIZE_FALLBACK, 601, BLOCK),
              Vote.of(VoteKind.NOTARIZE, 602, BLOCK),
              Vote.of(VoteKind.SKIP_FALLBACK, 602)),
          history.votes());
    }
  }

  @Test
  void votesSurviveRestart() throws IOException {
    try (VoteHistory history = VoteHistory.open(directory, ACCOUNT)) {
      assertAdmission(Admission.ADMITTED, history, Vote.of(VoteKind.NOTARIZE, 5, BLOCK));
      assertAdmission(Admission.ADMITTED, history, Vote.of(VoteKind.SKIP, 6));
      assertThrows(IOException.class, () -> VoteHistory.open(directory, ACCOUNT), "in use");
    }
    try (VoteHistory history = VoteHistory.open(directory, ACCOUNT)) {
      assertAdmission(Admission.REPEATED, history, Vote.of(VoteKind.NOTARIZE, 5, BLOCK));
      assertAdmission(Admission.CONTRADICTING, history, Vote.of(VoteKind.NOTARIZE, 5, OTHER_BLOCK));
      assertAdmission(Admission.CONTRADICTING, history, Vote.of(VoteKind.SKIP, 5));
      assertAdmission(Admission.CONTRADICTING, history, Vote.of(VoteKind.FINALIZE, 6));
      assertAdmission(
          Admission.ADMITTED, history, Vote.of(VoteKind.NOTARIZE_FALLBACK, 5, OTHER_BLOCK));
      assertAdmission(Admission.CONTRADICTING, history, Vote.of(VoteKind.FINALIZE, 5));
      assertEquals(3, history.votes().size());
    }
  }

  @Test
  void toleratesOnlyTornLastRecord() throws IOException {
    try (VoteHistory history = VoteHistory.open(directory, ACCOUNT)) {
      assertAdmission(Admission.ADMITTED, history, Vote.of(VoteKind.SKIP, 5));
      assertAdmission(Admission.ADMITTED, history, Vote.of(VoteKind.SKIP, 6));
    }
    byte[] fileBytes = Files.readAllBytes(file());
    Files.write(file(), Arrays.copyOf(fileBytes, fileBytes.length - 10));
    try (VoteHistory history = VoteHistory.open(directory, ACCOUNT)) {
      assertEquals(List.of(Vote.of(VoteKind.SKIP, 5)), history.votes());
      assertAdmission(Admission.ADMITTED, history, Vote.of(VoteKind.NOTARIZE, 6, BLOCK));
    }
    fileBytes = Files.readAllBytes(file());
    fileBytes[JournalRecord.LENGTH + 9] ^= 1;
    Files.write(file(), fileBytes);
    assertThrows(
        IOException.class,
        () -> VoteHistory.open(directory, ACCOUNT),
        "a record before the last one is corrupt");
    Files.write(file(), new byte[] {1}, StandardOpenOption.TRUNCATE_EXISTING);
    assertThrows(
        IOException.class,
        () -> VoteHistory.open(directory, ACCOUNT),
        "the file is not a vote history");
  }

  @Test
  void compactsFinalizedSlotsAndRejectsVotesForThem() throws IOException {
    try (VoteHistory history = VoteHistory.open(directory, ACCOUNT)) {
      for (long slot = 1; slot <= 520; slot++) {
        assertAdmission(Admission.ADMITTED, history, Vote.of(VoteKind.SKIP, slot));
      }
      history.finish(510);
      assertAdmission(Admission.TOO_OLD, history, Vote.of(VoteKind.SKIP, 510));
    }
    assertEquals(12 * JournalRecord.LENGTH, Files.size(file()));
    try (VoteHistory history = VoteHistory.open(directory, ACCOUNT)) {
      assertEquals(11, history.votes().size());
      assertAdmission(Admission.TOO_OLD, history, Vote.of(VoteKind.NOTARIZE, 9, BLOCK));
      assertAdmission(Admission.REPEATED, history, Vote.of(VoteKind.SKIP, 520));
    }
  }

  /// Repeatedly kills a process that tries to vote differently in each run, and checks that the
  /// votes sent by all runs are consistent.
  @Test
  void neverEquivocatesAcrossKills() throws Exception {
    Map<Long, CastVotes> sent = new HashMap<>();
    int votes = 0;
    for (int run = 0; run < 50; run++) {
      Process process =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-XX:+UseSerialGC",
                  "-Xshare:auto",
                  "-cp",
                  System.getProperty("java.class.path"),
                  EquivocatingVoter.class.getName(),
                  directory.toString(),
                  ACCOUNT.toString(),
                  Integer.toString(run))
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      try (var lines = process.inputReader()) {
        String line = lines.readLine();
        for (int count = 0; line != null; line = lines.readLine()) {
          assertEquals(CastVotes.Joining.NEW, addPrintedVote(sent, line), line);
          votes++;
          if (++count == 1 + run % 7) {
            // Process.destroyForcibly would also close the pipe and lose the last votes.
            assertTrue(process.toHandle().destroyForcibly());
          }
        }
      }
      process.waitFor();
    }
    assertTrue(votes >= 100, votes + " votes");
  }

  private static CastVotes.Joining addPrintedVote(Map<Long, CastVotes> sent, String line) {
    String[] fields = line.split(" ", -1);
    long slot = Long.parseLong(fields[1]);
    VoteKind kind = VoteKind.valueOf(fields[0]);
    Vote vote =
        kind.hasBlockId() ? Vote.of(kind, slot, Hash.fromBase58(fields[2])) : Vote.of(kind, slot);
    return sent.computeIfAbsent(slot, _ -> new CastVotes()).add(vote);
  }
}
