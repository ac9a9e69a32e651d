package org.vexor.tpu.vote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.vote.Lockout;
import org.vexor.solana.vote.TowerSync;
import org.vexor.testkit.Fixtures;

final class VoteGuardTest {
  private static final Pubkey ACCOUNT = Pubkey.of(new byte[Pubkey.LENGTH]);

  @TempDir private Path directory;

  /// Returns a tower with votes for `slots`. A negative `root` means that it has no root.
  static TowerSync tower(long root, long... slots) {
    byte[] hash = new byte[Hash.LENGTH];
    hash[0] = (byte) slots.length;
    List<Lockout> lockouts =
        IntStream.range(0, slots.length)
            .mapToObj(i -> new Lockout(slots[i], slots.length - i))
            .toList();
    return new TowerSync(
        root < 0 ? OptionalLong.empty() : OptionalLong.of(root),
        lockouts,
        Hash.of(hash),
        OptionalLong.empty(),
        Hash.of(hash));
  }

  /// The main class of a child process that records a vote for slot 7, and then waits until the
  /// test kills it. This simulates a crash between recording a vote and sending it.
  static final class ChildVoter {
    private ChildVoter() {}

    public static void main(String[] arguments) throws IOException {
      try (VoteGuard guard = VoteGuard.open(Path.of(arguments[0]), ACCOUNT)) {
        System.out.println(guard.admit(tower(3, 6, 7)));
        // Blocks until the process is killed, because the test writes nothing to stdin.
        int _ = System.in.read();
      }
    }
  }

  @Test
  void admitsOnlyIncreasingSlotsAndNonDecreasingRoots() throws IOException {
    try (VoteGuard guard = VoteGuard.open(directory, ACCOUNT)) {
      assertEquals(GuardVerdict.ADMITTED, guard.admit(tower(-1, 5)));
      assertEquals(GuardVerdict.SAME_SLOT, guard.admit(tower(-1, 5)));
      assertEquals(
          GuardVerdict.SAME_SLOT,
          guard.admit(tower(2, 4, 5)),
          "a different vote for the same slot must be refused");
      assertEquals(GuardVerdict.LOWER_SLOT, guard.admit(tower(-1, 4)));
      assertEquals(GuardVerdict.NO_SLOT, guard.admit(tower(-1)));
      assertEquals(GuardVerdict.ADMITTED, guard.admit(tower(4, 5, 6)));
      assertEquals(GuardVerdict.LOWER_ROOT, guard.admit(tower(3, 7)));
      assertEquals(GuardVerdict.LOWER_ROOT, guard.admit(tower(-1, 7)));
      assertEquals(6, guard.last().orElseThrow().slot());
    }
  }

  @Test
  void keepsTheLastVoteAcrossRestarts() throws IOException {
    for (long slot = 1; slot <= 5; slot++) {
      try (VoteGuard guard = VoteGuard.open(directory, ACCOUNT)) {
        assertEquals(GuardVerdict.ADMITTED, guard.admit(tower(-1, slot)));
      }
    }
    try (VoteGuard guard = VoteGuard.open(directory, ACCOUNT)) {
      assertEquals(GuardVerdict.SAME_SLOT, guard.admit(tower(-1, 5)));
    }
  }

  @Test
  void survivesKillBetweenWriteAndSend() throws Exception {
    Process childProcess =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xshare:auto",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                ChildVoter.class.getName(),
                directory.toString())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (BufferedReader childOutput = childProcess.inputReader(StandardCharsets.UTF_8)) {
      assertEquals("ADMITTED", childOutput.readLine());
      IOException lockFailure =
          assertThrows(IOException.class, () -> VoteGuard.open(directory, ACCOUNT));
      assertTrue(String.valueOf(lockFailure.getMessage()).contains("another process"));
    } finally {
      childProcess.destroyForcibly();
    }
    assertTrue(childProcess.waitFor(10, TimeUnit.SECONDS));
    assertEquals(128 + 9, childProcess.exitValue(), "the process must be killed by SIGKILL");
    try (VoteGuard guard = VoteGuard.open(directory, ACCOUNT)) {
      assertEquals(7, guard.last().orElseThrow().slot());
      assertEquals(GuardVerdict.SAME_SLOT, guard.admit(tower(3, 6, 7)));
      assertEquals(GuardVerdict.LOWER_SLOT, guard.admit(tower(3, 5, 6)));
      assertEquals(GuardVerdict.ADMITTED, guard.admit(tower(3, 7, 8)));
    }
  }

  @Test
  void aTornWriteKeepsThePreviousVote() throws IOException {
    Path file;
    try (VoteGuard guard = VoteGuard.open(directory, ACCOUNT)) {
      file = guard.file();
      guard.admit(tower(-1, 5));
      guard.admit(tower(-1, 6));
    }
    byte[] intactFile = Files.readAllBytes(file);
    byte[] tornFile = intactFile.clone();
    // The second vote is in the first cell of the file. Simulate a write of that cell that stopped
    // after `writtenBytes`. The vote survives only if all of its data was written: the magic (8
    // bytes), four longs, the bank hash and vote account (64), and the checksum (32).
    for (int writtenBytes = 0; writtenBytes < GuardCell.LENGTH; writtenBytes += 37) {
      Arrays.fill(tornFile, writtenBytes, GuardCell.LENGTH, (byte) 0x5a);
      System.arraycopy(intactFile, 0, tornFile, 0, writtenBytes);
      Files.write(file, tornFile);
      long expectedSlot = writtenBytes > 8 + 4 * 8 + 64 + 32 ? 6 : 5;
      try (VoteGuard guard = VoteGuard.open(directory, ACCOUNT)) {
        assertEquals(
            Optional.of(expectedSlot),
            guard.last().map(LastVote::slot),
            "last vote after a write of only " + writtenBytes + " bytes");
      }
    }
  }

  @Test
  void refusesToOpenACorruptFile() throws IOException {
    Path file = directory.resolve(ACCOUNT + ".vote-guard");
    Files.writeString(file, "something else");
    IOException openFailure =
        assertThrows(IOException.class, () -> VoteGuard.open(directory, ACCOUNT));
    assertTrue(
        String.valueOf(openFailure.getMessage()).contains("corrupt"), openFailure.toString());
    assertNotNull(Files.readString(file), "the corrupt file must not be deleted");
  }

  /// The sample has a vote for slot 6 in one cell, and a vote for slot 7 in the other.
  @Test
  void opensAFileOfTheFirstRelease() throws IOException {
    Fixtures.copyResource(
        getClass(), "vote-guard-66c5a34.dat", directory.resolve(ACCOUNT + ".vote-guard"));
    try (VoteGuard guard = VoteGuard.open(directory, ACCOUNT)) {
      assertEquals(Optional.of(LastVote.of(tower(3, 6, 7))), guard.last());
      assertEquals(GuardVerdict.SAME_SLOT, guard.admit(tower(3, 7)));
      assertEquals(GuardVerdict.ADMITTED, guard.admit(tower(3, 7, 8)));
    }
  }
}
