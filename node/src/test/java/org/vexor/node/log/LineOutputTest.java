package org.vexor.node.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.testkit.Await;

final class LineOutputTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  @TempDir private Path directory;

  /// A fake disk that accepts one byte per write, and fails once it holds `capacityBytes` bytes.
  private static final class Disk implements WritableByteChannel {
    private final ByteArrayOutputStream content = new ByteArrayOutputStream();
    private volatile int capacityBytes = 3;

    @Override
    public int write(ByteBuffer bytes) throws IOException {
      if (content.size() >= capacityBytes) {
        throw new IOException("No space left on device");
      }
      content.write(bytes.get());
      return 1;
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void close() {}
  }

  @Test
  void reportsAFullDiskAndReplacesDroppedLinesWithAMarker() throws Exception {
    var disk = new Disk();
    try (var output =
        new LineOutput(
            "test",
            () -> disk,
            /* isRegularFile= */ true,
            count -> "lost " + count,
            /* capacityChars= */ 4)) {
      PrintWriter writer = output.flushingWriter();
      writer.println("first");
      writer.flush();
      Await.until(() -> output.status().reason().contains("No space left"));
      for (int i = 0; i < 1_000; i++) {
        writer.println(i);
        writer.flush(); // Returns at once, because the first flush has timed out.
      }
      disk.capacityBytes = Integer.MAX_VALUE;
      assertEquals(0, output.awaitWritten(TIMEOUT));
      writer.println("last");
      assertEquals(0, output.awaitWritten(TIMEOUT));
      // The queue of 4 characters held the lines "0" and "1"; the other 998 were dropped.
      assertEquals("first\n0\n1\nlost 998\nlast\n", disk.content.toString(UTF_8));
      // Writing works again, but the status stays degraded for a minute after a dropped line.
      assertEquals(State.DEGRADED, output.status().state());
    }
  }

  @Test
  void aFloodOfDeferredLinesDisplacesNoOtherLine() throws Exception {
    var disk = new Disk();
    try (var output = new LineOutput("test", () -> disk, true, count -> "lost " + count, 1_000)) {
      output.offer("first");
      Await.until(() -> output.status().reason().contains("No space left"));
      for (int i = 0; i < LineOutput.DEFERRED_CAPACITY + 5; i++) {
        output.offerDeferred(() -> Thread.currentThread().getName());
      }
      output.offer("block");
      disk.capacityBytes = Integer.MAX_VALUE;
      assertEquals(0, output.awaitWritten(TIMEOUT));
      assertEquals(
          Map.of(
              "first",
              1L,
              "block",
              1L,
              "lost 5",
              1L,
              "write-test",
              (long) LineOutput.DEFERRED_CAPACITY),
          disk.content
              .toString(UTF_8)
              .lines()
              .collect(Collectors.groupingBy(line -> line, Collectors.counting())));
      assertEquals(5, output.status().metrics().getOrDefault("dropped", 0).longValue());
    }
  }

  @Test
  void theMarkerHasATime() {
    String marker = LineOutput.JSON_MARKER.apply(3).replace('"', '\'');
    assertTrue(marker.matches("\\{'event':'lost','lines':3,'time':'.{19}\\.\\d{6}Z'}"), marker);
  }

  @Test
  void reopensARotatedFileAndNeverAppendsToAPartialLine() throws Exception {
    Path file = Files.writeString(directory.resolve("events"), "torn");
    try (var output = LineOutput.file("test", file, LineOutput.JSON_MARKER)) {
      output.offer("old");
      assertEquals(0, output.awaitWritten(TIMEOUT));
      Path rotated = Files.move(file, directory.resolve("events.1"));
      output.reopen();
      output.offer("new");
      assertEquals(0, output.awaitWritten(TIMEOUT));
      assertEquals("torn\nold\n", Files.readString(rotated));
      assertEquals("new\n", Files.readString(file));
    }
  }
}
