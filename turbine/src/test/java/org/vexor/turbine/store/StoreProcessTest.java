package org.vexor.turbine.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.testkit.net.RequiresRoot;

/// Tests ledgers that are written by child processes, which are killed or run out of disk space.
final class StoreProcessTest {
  private static final int KILLS = 4;

  @TempDir private Path directory;

  private static Process start(List<String> prefix, Class<?> main, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Djava.util.logging.config.file="
                + System.getProperty("java.util.logging.config.file"),
            "-cp",
            System.getProperty("java.class.path"),
            main.getName()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }

  @Test
  void committedSlotsSurviveSigkill() throws Exception {
    Random random = new Random(11);
    List<Long> committed = new ArrayList<>();
    long nextSlot = 100;
    for (int kill = 0; kill < KILLS; kill++) {
      Process writer = start(List.of(), EndlessWriter.class, directory.toString(), "" + nextSlot);
      int killAfter = committed.size() + 1 + random.nextInt(60);
      try (BufferedReader lines = writer.inputReader()) {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          if (line.matches("[0-9]+;")) { // the last line may be incomplete
            committed.add(Long.parseLong(line.substring(0, line.length() - 1)));
          }
          if (committed.size() == killAfter) {
            writer.toHandle().destroyForcibly();
          }
        }
      }
      assertTrue(committed.size() >= killAfter, "it ended by itself");
      StoreContent content = StoreContent.open(directory);
      assertEquals(List.of(), content.verify().faults());
      for (long slot : committed) {
        assertEquals(EndlessWriter.shredCount(slot), content.shredCount(slot), "slot " + slot);
      }
      nextSlot = content.shredCounts(Long.MIN_VALUE, Long.MAX_VALUE).lastKey() + 1;
    }
    StoreContent content = StoreContent.open(directory);
    long last = committed.getLast();
    List<byte[]> shreds = new ArrayList<>();
    assertEquals(
        EndlessWriter.shredCount(last), content.read(last, (timeNs, shred) -> shreds.add(shred)));
    assertArrayEquals(EndlessWriter.shred(last, 0), shreds.getFirst());
  }

  @Test
  @RequiresRoot
  void reportsAFullDiskAndRecovers() throws Exception {
    List<String> onSmallDisk =
        List.of(
            "unshare",
            "--mount",
            "sh",
            "-c",
            "mount -t tmpfs -o size=1m none \"$0\" && exec \"$@\"",
            directory.toString());
    Process process = start(onSmallDisk, FullDisk.class, directory.toString());
    try (BufferedReader lines = process.inputReader()) {
      assertEquals(
          List.of("No space left on device", "goes on: true", "newest kept: true[]"),
          lines.lines().filter(line -> !line.startsWith("WARNING")).toList());
    }
  }
}
