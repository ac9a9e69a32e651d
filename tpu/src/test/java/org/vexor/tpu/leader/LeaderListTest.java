package org.vexor.tpu.leader;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.base.text.UserFile;
import org.vexor.solana.Pubkey;

final class LeaderListTest {
  private static final Pubkey FIRST = key(new SplittableRandom(1));
  private static final Pubkey SECOND = key(new SplittableRandom(2));

  private final List<String> log = new ArrayList<>();
  private long nowNs;

  private static Pubkey key(SplittableRandom random) {
    byte[] bytes = new byte[Pubkey.LENGTH];
    random.nextBytes(bytes);
    return Pubkey.of(bytes);
  }

  private LeaderList open(Path file, boolean isAllowlist) throws IOException {
    return new LeaderList(file, isAllowlist, this::record, () -> nowNs);
  }

  private static void settle(LeaderList list) {
    list.poll();
    list.poll();
    list.poll();
  }

  private void record(System.Logger.Level level, String line) {
    log.add(level + ": " + line);
  }

  @Test
  void followsARenameAndASwappedLinkWithTheSameTimestamp(@TempDir Path directory)
      throws IOException {
    Path first = Files.writeString(directory.resolve("first"), FIRST + "\n");
    Path second = Files.writeString(directory.resolve("second"), SECOND + "\n");
    Files.setLastModifiedTime(second, Files.getLastModifiedTime(first));
    Path link = Files.createSymbolicLink(directory.resolve("list"), first);
    LeaderList list = open(link, true);
    assertTrue(list.allows(FIRST) && !list.allows(SECOND));
    Files.move(Files.createSymbolicLink(directory.resolve("new"), second), link, ATOMIC_MOVE);
    settle(list);
    assertTrue(list.allows(SECOND) && !list.allows(FIRST));
    Files.move(first, second, ATOMIC_MOVE);
    settle(list);
    assertTrue(list.allows(FIRST) && !list.allows(SECOND));
    assertEquals(2, log.size(), log::toString);
  }

  @Test
  void doesNotApplyAFileThatIsBeingWritten(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("list"), FIRST + "\n" + SECOND);
    LeaderList list = open(file, false);
    Files.writeString(file, FIRST + "\n");
    list.poll();
    assertFalse(list.allows(SECOND));
    list.poll();
    assertTrue(list.allows(SECOND));
  }

  @Test
  void keepsTheLastValidDenylistAndReportsWhy(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("list"), FIRST.toString());
    LeaderList list = open(file, false);
    for (String content : List.of("", SECOND + "\n<html>", "\0")) {
      Files.writeString(file, content);
      settle(list);
      assertTrue(!list.allows(FIRST) && list.allows(SECOND));
      assertEquals("WARNING: " + list.problem().orElseThrow(), log.getLast());
    }
    Files.delete(file);
    settle(list);
    assertTrue(list.problem().orElseThrow().endsWith("no such file"));
    assertFalse(list.allows(FIRST));
    assertEquals(4, list.reloadFailures());
    Files.writeString(file, "# none\n");
    settle(list);
    assertTrue(list.allows(FIRST));
    assertEquals(Optional.empty(), list.problem());
    nowNs += 31_000_000_000L;
    assertTrue(list.problem().orElseThrow().contains("has not been read"));
  }

  @Test
  void anEmptyAllowlistAllowsNoLeaderAndSaysSo(@TempDir Path directory) throws IOException {
    LeaderList list = open(Files.createFile(directory.resolve("list")), true);
    assertFalse(list.allows(FIRST));
    assertTrue(list.problem().orElseThrow().contains("is empty"));
  }

  @Test
  void failsToOpenAMissingOrInvalidFileWithoutQuotingIt(@TempDir Path directory)
      throws IOException {
    Path file = directory.resolve("list");
    assertThrows(IOException.class, () -> LeaderList.deny(file, this::record));
    for (String line : List.of("secret", FIRST + " " + SECOND, "[17,42,99]")) {
      Files.writeString(file, "# comment\n" + line);
      String message =
          String.valueOf(
              assertThrows(IOException.class, () -> LeaderList.deny(file, this::record))
                  .getMessage());
      assertTrue(message.contains(file + ": line 2: ") && !message.contains(line), message);
    }
  }

  @Property(tries = 300)
  void readsAListHoweverItWasSaved(@ForAll long seed) {
    var random = new SplittableRandom(seed);
    List<String> forms =
        List.of("%s", " %s\t", "%s # name, city", "%s#\"name", "\"%s\"", "%s;;", "\u00a0%s");
    String newline = List.of("\n", "\r\n", "\r").get(random.nextInt(3));
    Set<Pubkey> keys = new HashSet<>();
    var text = new StringBuilder("\uFEFF");
    for (int i = random.nextInt(20); i > 0; i--) {
      Pubkey key = key(random);
      keys.add(key);
      text.append(List.of("", newline, "#" + FIRST + newline).get(random.nextInt(3)))
          .append(forms.get(random.nextInt(forms.size())).replace("%s", key.toString()))
          .append(newline);
    }
    byte[] bytes =
        text.toString().getBytes(List.of(UTF_8, UTF_16LE, UTF_16BE).get(random.nextInt(3)));
    assertEquals(keys, LeaderListFormat.parse(UserFile.decode(bytes)));
  }

  @FuzzTest(maxDuration = "10s")
  void anyTextIsRejectedOrContainsItsIdentities(FuzzedDataProvider data) {
    String text = data.consumeRemainingAsString();
    try {
      LeaderListFormat.parse(text).forEach(key -> assertTrue(text.contains(key.toString())));
    } catch (IllegalArgumentException e) {
      assertTrue(String.valueOf(e.getMessage()).startsWith("line "));
    }
  }
}
