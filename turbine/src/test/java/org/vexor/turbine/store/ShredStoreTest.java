package org.vexor.turbine.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.testkit.Fixtures;
import org.vexor.turbine.fec.SetMaker;

final class ShredStoreTest {
  private static final StoreOptions SMALL =
      new StoreOptions(1 << 20, Duration.ofDays(36_500), 64 << 10);

  @TempDir private Path directory;

  private static List<byte[]> slot(long slot) {
    return new SetMaker(slot, 1, 1).block(List.of(new byte[100]));
  }

  private static void append(ShredStore store, List<byte[]> shreds) throws IOException {
    for (byte[] shred : shreds) {
      store.append(7, shred, 0, shred.length);
    }
  }

  private static List<byte[]> read(StoreContent content, long slot) throws IOException {
    List<byte[]> shreds = new ArrayList<>();
    content.read(slot, (timeNs, bytes) -> shreds.add(bytes));
    return shreds;
  }

  private static void assertShredsEqual(List<byte[]> expected, List<byte[]> actual) {
    assertEquals(expected.size(), actual.size());
    for (int i = 0; i < expected.size(); i++) {
      assertArrayEquals(expected.get(i), actual.get(i));
    }
  }

  private static Path newestSegment(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(f -> f.toString().endsWith(".shreds")).sorted().toList().getLast();
    }
  }

  @Test
  void readsEverySlotAcrossSegmentsAndRestarts() throws IOException {
    for (int run = 0; run < 3; run++) {
      try (ShredStore store = ShredStore.open(directory, SMALL)) {
        for (int i = 0; i < 3; i++) {
          append(store, slot(100L * (run + 1) + i));
          store.commit();
        }
        assertShredsEqual(slot(100L * (run + 1)), read(store.content(), 100L * (run + 1)));
      }
    }
    StoreContent content = StoreContent.open(directory);
    assertEquals(9, content.shredCounts(Long.MIN_VALUE, Long.MAX_VALUE).size());
    assertTrue(content.files() > 3, "files " + content.files());
    for (long slot : content.shredCounts(Long.MIN_VALUE, Long.MAX_VALUE).keySet()) {
      assertShredsEqual(slot(slot), read(content, slot));
    }
    assertEquals(new StoreContent.Check(9 * 64, 0, List.of(), List.of()), content.verify());
    assertEquals(List.of(), read(content, 99));
  }

  /// The sample holds three shreds of slot 100, as written by the first release of the format.
  @Test
  void opensAFileOfVersion1() throws IOException {
    Fixtures.copyResource(
        getClass(), "version-1.shreds", directory.resolve("segment-0000000000000001.shreds"));
    assertShredsEqual(slot(100).subList(0, 3), read(StoreContent.open(directory), 100));
    try (ShredStore store = ShredStore.open(directory, SMALL)) {
      append(store, slot(101));
      store.commit();
      assertShredsEqual(slot(100).subList(0, 3), read(store.content(), 100));
    }
  }

  @Test
  void purgesTheOldestSegmentsBySizeAndAge() throws IOException {
    try (ShredStore store = ShredStore.open(directory, SMALL)) {
      for (int slot = 0; slot < 40; slot++) {
        append(store, slot(slot));
        store.commit();
      }
      assertTrue(store.content().bytes() <= SMALL.maxBytes());
      assertEquals(39, store.content().shredCounts(Long.MIN_VALUE, Long.MAX_VALUE).lastKey());
      long first = store.content().shredCounts(Long.MIN_VALUE, Long.MAX_VALUE).firstKey();
      assertTrue(first > 20 && first < 35, "first " + first);
      assertShredsEqual(slot(39), read(store.content(), 39));
    }
    StoreOptions oneHourRetention = new StoreOptions(1 << 20, Duration.ofHours(1), 64 << 10);
    try (ShredStore store = ShredStore.open(directory, oneHourRetention)) {
      append(store, slot(50));
      store.commit();
      // The earlier shreds are dated 1970, so only the current segment remains.
      assertEquals(1, store.content().files());
    }
  }

  /// A writer that is killed can leave a partial write at the end of the file, which this test
  /// simulates with random bytes.
  @Test
  void committedShredsSurviveATornWrite() throws IOException {
    Random random = new Random(3);
    for (int kill = 0; kill < 20; kill++) {
      try (ShredStore store = ShredStore.open(directory, SMALL)) {
        append(store, slot(kill));
      }
      try (RandomAccessFile file = new RandomAccessFile(newestSegment(directory).toFile(), "rw")) {
        byte[] part = new byte[random.nextInt(3000)];
        random.nextBytes(part);
        boolean isSealed = StoreContent.open(directory).table().all().getLast().isSealed;
        if (!isSealed) {
          file.seek(file.length());
          file.write(part);
        }
      }
    }
    try (ShredStore store = ShredStore.open(directory, SMALL)) {
      append(store, slot(100));
    }
    StoreContent content = StoreContent.open(directory);
    for (long slot : content.shredCounts(Long.MIN_VALUE, Long.MAX_VALUE).keySet()) {
      assertShredsEqual(slot(slot), read(content, slot));
    }
    assertTrue(content.shredCounts(Long.MIN_VALUE, Long.MAX_VALUE).size() > 10);
    assertEquals(List.of(), content.verify().faults());
  }

  @Test
  void corruptionLosesOnlyTheAffectedShredsAndIsReported() throws IOException {
    try (ShredStore store = ShredStore.open(directory, StoreOptions.ofBytes(1 << 20))) {
      append(store, slot(5));
    }
    Path file = newestSegment(directory);
    try (RandomAccessFile damaged = new RandomAccessFile(file.toFile(), "rw")) {
      // Seek into the eleventh record: the file header has 32 bytes, each record header 16, and
      // each data shred 1,203.
      damaged.seek(32 + 10 * (16 + 1203) + 500);
      damaged.write(~damaged.read());
    }
    StoreContent content = StoreContent.open(directory);
    assertEquals(63, read(content, 5).size());
    StoreContent.Check check = content.verify();
    assertEquals(63, check.shreds());
    assertEquals(16 + 1203, check.damaged());
    assertEquals(
        List.of(file + ": 1219 bytes are corrupt, among the shreds of slot 5"), check.faults());

    try (RandomAccessFile damaged = new RandomAccessFile(file.toFile(), "rw")) {
      damaged.write(0);
    }
    assertEquals(63, read(StoreContent.open(directory), 5).size(), "despite the magic number");
    assertTrue(StoreContent.open(directory).verify().faults().getFirst().contains("header"));
    try (ShredStore store = ShredStore.open(directory, SMALL)) {
      append(store, slot(6));
      store.commit();
      assertEquals(63, read(store.content(), 5).size());
      assertEquals(check.faults(), StoreContent.open(directory).verify().faults());
      assertShredsEqual(slot(6), read(store.content(), 6));
      assertEquals(1, store.content().verify().faults().size());
    }
  }

  /// The scan must try each corrupt byte as the start of a record, and must still finish quickly.
  @Test
  void skipsALargeCorruptRange() throws IOException {
    try (ShredStore store = ShredStore.open(directory, StoreOptions.ofBytes(1 << 30))) {
      for (int slot = 1; slot < 200; slot++) {
        append(store, slot(slot));
      }
    }
    byte[] noise = new byte[8 << 20];
    new Random(4).nextBytes(noise);
    try (RandomAccessFile damaged = new RandomAccessFile(newestSegment(directory).toFile(), "rw")) {
      damaged.seek(1 << 20);
      damaged.write(noise);
    }
    StoreContent content = StoreContent.open(directory);
    assertShredsEqual(slot(3), read(content, 3));
    assertShredsEqual(slot(199), read(content, 199));
    assertEquals(1, content.verify().faults().size());
  }

  @Test
  void aSegmentWithoutItsIndexIsReadAndReported() throws IOException {
    try (ShredStore store = ShredStore.open(directory, SMALL)) {
      append(store, slot(1));
      store.commit();
      append(store, slot(2));
    }
    Path first = directory.resolve("segment-0000000000000001.shreds");
    try (RandomAccessFile damaged = new RandomAccessFile(first.toFile(), "rw")) {
      damaged.seek(damaged.length() - 1);
      damaged.write(0);
    }
    StoreContent content = StoreContent.open(directory);
    assertShredsEqual(slot(1), read(content, 1));
    assertEquals(
        List.of(first + ": 16 bytes are corrupt, among the shreds of slot 1"),
        content.verify().faults());
  }

  @Test
  void rejectsALockedStoreAndANewerFormat() throws IOException {
    try (ShredStore store = ShredStore.open(directory, SMALL)) {
      append(store, slot(5));
      String message =
          assertThrows(IOException.class, () -> ShredStore.open(directory, SMALL)).getMessage();
      assertEquals(directory + ": the ledger is already open in this process", message);
    }
    try (RandomAccessFile newer = new RandomAccessFile(newestSegment(directory).toFile(), "rw")) {
      // The format version is at offset 8.
      newer.seek(8);
      newer.write(2);
    }
    String message = assertThrows(IOException.class, () -> StoreContent.open(directory)).toString();
    assertTrue(message.contains("version 2"), message);
  }

  @Test
  void theRecorderStoresAcceptedShreds() throws IOException {
    StoreRecorder recorder =
        new StoreRecorder(ShredStore.open(directory, SMALL), System::nanoTime, () -> 5);
    List<byte[]> shreds = slot(1);
    for (byte[] shred : shreds) {
      recorder.accept(shred, 0, shred.length);
    }
    recorder.doWork();
    recorder.onClose();
    assertEquals(64, recorder.stored());
    assertEquals(0, recorder.dropped());
    assertShredsEqual(shreds, read(StoreContent.open(directory), 1));
  }

  @Test
  void aFullRingDropsAndCounts() throws IOException {
    StoreRecorder recorder =
        new StoreRecorder(ShredStore.open(directory, SMALL), System::nanoTime, () -> 5);
    byte[] shred = slot(1).getFirst();
    int offered = 20_000;
    for (int i = 0; i < offered; i++) {
      recorder.accept(shred, 0, shred.length);
    }
    recorder.onClose();
    assertTrue(recorder.dropped() > 0);
    assertEquals(offered, recorder.stored() + recorder.dropped());
  }
}
