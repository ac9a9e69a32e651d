package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.vexor.serve.simulation.FaultSchedule.Kind;
import org.vexor.testkit.fs.FaultyFileSystem;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreOptions;
import org.vexor.turbine.store.StoreRecorder;

/// The ledger directory of one node, with the disk faults of a schedule.
final class SimulatedDisk {
  /// The reason of an injected error.
  static final String ERROR = "Input/output error";

  /// The number of records at which the log of the finalized chain is rotated.
  private static final int RECORDS_PER_LOG_FILE = 16_384;

  /// The name of the agent whose duty cycle is running; empty between duty cycles.
  String agent = "";

  private final Path directory;
  private final FaultSchedule faults;
  private final LongSupplier clusterSlot;
  private final Random random;
  private FaultyFileSystem fileSystem = new FaultyFileSystem();

  SimulatedDisk(Path directory, FaultSchedule faults, LongSupplier clusterSlot, long seed) {
    this.directory = directory;
    this.faults = faults;
    this.clusterSlot = clusterSlot;
    random = new Random(seed);
  }

  /// Records so many slots before the first one that the log of the finalized chain is rotated
  /// after `blockCount` more blocks.
  void fillFinalityLog(int blockCount) throws IOException {
    var store = ShredStore.open(fileSystem.wrap(directory), StoreOptions.ofBytes(1 << 30));
    var recorder = new StoreRecorder(store, () -> 0, () -> 0);
    for (int age = RECORDS_PER_LOG_FILE - blockCount; age > 0; age--) {
      long slot = ScriptedChain.FIRST_SLOT - age;
      recorder.finalized(new ChainEntry.Gap(slot, slot, ChainEntry.Reason.UNAVAILABLE));
    }
    recorder.onClose();
  }

  /// Returns the directory as a newly started process sees it.
  Path mount() {
    fileSystem = new FaultyFileSystem();
    fileSystem.inject(this::failIfScheduled);
    return fileSystem.wrap(directory);
  }

  private void failIfScheduled(FaultyFileSystem.Operation operation, Path file) throws IOException {
    long slot = clusterSlot.getAsLong();
    assertFalse(
        operation == FaultyFileSystem.Operation.WRITE
            && !agent.isEmpty()
            && !agent.equals("ledger"),
        () -> "thread " + agent + " would wait for a stalled disk to write " + file);
    // A directory is opened for reading in order to sync it, which is part of a write.
    if (operation == FaultyFileSystem.Operation.WRITE
        ? faults.isActive(Kind.DISK_WRITE_ERRORS, slot)
        : faults.isActive(Kind.DISK_READ_ERRORS, slot)
            && !Files.isDirectory(file)
            && random.nextInt(3) == 0) {
      throw new FileSystemException(file.toString(), null, ERROR);
    }
  }

  /// Whether reads or writes may fail now.
  boolean isFailing() {
    long slot = clusterSlot.getAsLong();
    return faults.isActive(Kind.DISK_READ_ERRORS, slot)
        || faults.isActive(Kind.DISK_WRITE_ERRORS, slot);
  }

  /// Simulates a crash: the running process writes nothing more, and the files stay as they are.
  void crash() {
    fileSystem.inject(
        (_, _) -> {
          throw new IOException("the process has crashed");
        });
  }

  /// Deletes the index files, which the ledger must be able to rebuild.
  void deleteIndexFiles() throws IOException {
    for (Path file : list(directory.resolve("index"), "")) {
      Files.delete(file);
    }
  }

  /// Changes one random byte of a random segment.
  void corruptSegment() throws IOException {
    List<Path> segments = list(directory, "segment-");
    try (var file =
        new RandomAccessFile(segments.get(random.nextInt(segments.size())).toFile(), "rw")) {
      // The header is spared: a changed version number is refused as a newer format.
      long position = 32 + random.nextLong(Math.max(1, file.length() - 32));
      file.seek(position);
      int value = file.read();
      if (value >= 0) {
        file.seek(position);
        file.write(~value);
      }
    }
  }

  private static List<Path> list(Path parent, String prefix) throws IOException {
    try (Stream<Path> files = Files.list(parent)) {
      return files
          .filter(file -> String.valueOf(file.getFileName()).startsWith(prefix))
          .sorted()
          .toList();
    }
  }
}
