package org.vexor.node.cli.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.CliRun;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.turbine.capture.CaptureWriter;
import org.vexor.turbine.shred.ShredLayout;

/// Tests exports and imports that exceed a cache, the heap or the disk.
final class LedgerBackupTest {
  @TempDir private Path directory;

  /// Returns the first data shred of an FEC set. Each slot has 50 sets.
  private static byte[] shred(int setNumber) {
    int index = setNumber % 50 * ShredLayout.SET_SHREDS;
    return ByteBuffer.allocate(ShredLayout.DATA_SHRED_BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(
            ShredLayout.VARIANT_OFFSET,
            (byte) (ShredLayout.TYPE_DATA_CHAINED | ShredLayout.SET_PROOF_ENTRIES))
        .putLong(ShredLayout.SLOT_OFFSET, 100 + setNumber / 50)
        .putInt(ShredLayout.INDEX_OFFSET, index)
        .putInt(ShredLayout.FEC_SET_INDEX_OFFSET, index)
        .putShort(ShredLayout.PARENT_OFFSET_OFFSET, (short) 1)
        .putShort(ShredLayout.SIZE_OFFSET, (short) ShredLayout.DATA_HEADER_BYTES)
        .array();
  }

  private String writeCapture(String name, int count, IntFunction<byte[]> shreds)
      throws IOException {
    Path file = directory.resolve(name);
    try (var writer = CaptureWriter.u16List(new GZIPOutputStream(Files.newOutputStream(file)))) {
      for (int i = 0; i < count; i++) {
        writer.write(0, shreds.apply(i), 0, ShredLayout.DATA_SHRED_BYTES);
      }
    }
    return file.toString();
  }

  private String ledger() {
    return directory.resolve("ledger").toString();
  }

  @Test
  void importsMoreThanFitsInTheHeap() throws Exception {
    String capture = writeCapture("large.gz", 80_000, LedgerBackupTest::shred);
    try (var process =
        VexorProcess.startWithEnvironment(
            Map.of("_JAVA_OPTIONS", "-Xmx32m"), "ledger", "import", ledger(), capture)) {
      assertEquals(0, process.awaitExit(), process.err()::toString);
      assertEquals(
          List.of("80,000 shreds added, 0 duplicates, 0 invalid datagrams"), process.out());
    }
  }

  @Test
  void findsDuplicatesAndAlteredShredsOfSlotsThatLeftTheCache() throws IOException {
    byte[] altered = shred(1);
    altered[500] ^= 1;
    CliRun run =
        CliRun.of(
            "ledger",
            "import",
            ledger(),
            writeCapture("first.gz", 20_000, LedgerBackupTest::shred),
            writeCapture("second.gz", 2, i -> i == 0 ? shred(0) : altered),
            writeCapture("third.gz", 20_000, i -> shred(20_000 + i)));
    assertEquals("40,000 shreds added, 1 duplicates, 0 invalid datagrams\n", run.out());
    assertTrue(run.err().startsWith("vexor: 1 shreds were not imported"), run.err());
    assertEquals(2, run.exitCode());
  }

  /// Runs `vexor` with a file system of this size at `mount`, and then lists its files.
  private static VexorProcess startWithDisk(Path mount, String size, String... arguments)
      throws IOException {
    String script =
        "mount -t tmpfs -o size=%s none \"$0\" && \"$@\"; status=$?; ls -A \"$0\"; exit $status"
            .formatted(size);
    return VexorProcess.startWithWrapper(
        List.of("unshare", "--mount", "sh", "-c", script, Files.createDirectory(mount).toString()),
        arguments);
  }

  @Test
  @RequiresRoot
  void anImportFailsOnAFullDiskInsteadOfPurging() throws Exception {
    // The disk holds one segment of 64 MiB, and a part of the next.
    String capture = writeCapture("large.gz", 65_000, LedgerBackupTest::shred);
    try (var process =
        startWithDisk(Path.of(ledger()), "70m", "ledger", "import", ledger(), capture)) {
      assertEquals(2, process.awaitExit(), process.out()::toString);
      assertTrue(process.err().getLast().contains("No space left"), process.err()::toString);
    }
  }

  private void fillLedger(int count) throws IOException {
    CliRun run =
        CliRun.of(
            "ledger",
            "import",
            ledger(),
            writeCapture("shreds.gz", count, LedgerBackupTest::shred));
    assertEquals(0, run.exitCode(), run.err());
  }

  @Test
  @RequiresRoot
  void anExportToAFullDiskLeavesNoFile() throws Exception {
    fillLedger(2_000);
    Path disk = directory.resolve("disk");
    try (var process = startWithDisk(disk, "1m", "ledger", "export", ledger(), disk + "/backup")) {
      assertEquals(2, process.awaitExit());
      assertTrue(process.err().getLast().contains("No space left"), process.err()::toString);
      assertEquals(List.of(), process.out());
    }
  }

  @Test
  void anExportThatASignalEndsLeavesNoFile() throws Exception {
    fillLedger(50_000);
    Path target = Files.createDirectory(directory.resolve("target"));
    try (var process = VexorProcess.start("ledger", "export", ledger(), target + "/backup.gz")) {
      process.await(() -> !namesIn(target).isEmpty());
      // On a busy host, the export may complete before the signal arrives.
      boolean isComplete = process.terminate() == 0 || !process.out().isEmpty();
      assertEquals(isComplete ? List.of("backup.gz") : List.of(), namesIn(target));
    }
  }

  private static List<String> namesIn(Path parent) {
    return List.of(Objects.requireNonNull(parent.toFile().list()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"backup", "backup.gz", "backup.pcap", "backup.pcap.gz"})
  void aTruncatedExportIsRestoredInPartAndFails(String name) throws IOException {
    fillLedger(4_000);
    Path file = directory.resolve(name);
    assertEquals(0, CliRun.of("ledger", "export", ledger(), file.toString()).exitCode());
    byte[] content = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(content, content.length - 100));

    CliRun run = CliRun.of("ledger", "import", ledger() + "-copy", file.toString());
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains("truncated"), run.err());
    assertTrue(run.out().startsWith("3,9"), run.out());
  }

  @Test
  void anExportOfNoSlotsFails() throws IOException {
    fillLedger(1);
    Path file = directory.resolve("backup");
    CliRun run = CliRun.of("ledger", "export", ledger(), file.toString(), "--slots=5-9");
    assertEquals(2, run.exitCode());
    assertFalse(Files.exists(file));
  }
}
