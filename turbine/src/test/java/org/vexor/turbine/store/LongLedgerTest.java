package org.vexor.turbine.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.testkit.Fixtures;

/// Tests the on-disk indexes of a ledger with many slots, by comparing query results with those of
/// a simple in-memory model.
final class LongLedgerTest {
  @TempDir private Path directory;

  private static BlockRef ref(long slot) {
    return new BlockRef(slot, Hash.of(ByteBuffer.allocate(Hash.LENGTH).putLong(slot).array()));
  }

  private static List<ChainEntry> chain(long first, long last) {
    return LongStream.rangeClosed(first, last)
        .<ChainEntry>mapToObj(slot -> new ChainEntry.Block(ref(slot), slot - 1))
        .toList();
  }

  private static ChainEntry notStored(long first, long last) {
    return new ChainEntry.Gap(first, last, ChainEntry.Reason.NOT_STORED);
  }

  private FinalityLog log() throws IOException {
    return FinalityLog.open(directory, Assertions::fail);
  }

  /// Overwrites the start of a record in a finality log file, which has a 16-byte header and
  /// 56-byte records.
  private void corrupt(String file, long record) throws IOException {
    try (var out = new RandomAccessFile(directory.resolve(file).toFile(), "rw")) {
      out.seek(16 + 56 * record);
      out.writeLong(-1);
    }
  }

  @Test
  void theLogMatchesAModelThroughRotationTruncationAndReopening() throws IOException {
    var random = new Random(1);
    NavigableMap<Long, ChainEntry> model = new TreeMap<>();
    FinalityLog log = log();
    long next = 100;
    for (int round = 0; round < 120; round++) {
      if (round % 11 == 10) {
        next = model.floorKey(next - 1 - random.nextInt(1_500)) + 1;
        model.tailMap(next).clear();
        log = log();
        log.truncate(next);
      }
      List<ChainEntry> batch = new ArrayList<>();
      for (int i = 0; i < 500; i++) {
        long last = i == 0 ? next : next + random.nextInt(3);
        int kind = i == 0 || i == 499 ? 2 : random.nextInt(400);
        // Kind 0 is left out of the appended batch, so the log itself must fill in that gap.
        ChainEntry entry =
            switch (kind) {
              case 0 -> notStored(next, last);
              case 1 -> new ChainEntry.Gap(next, last, ChainEntry.Reason.UNAVAILABLE);
              default -> new ChainEntry.Block(ref(last), next - 1);
            };
        if (kind != 0) {
          batch.add(entry);
        } else if (batch.getLast().lastSlot() != next - 1) {
          continue; // two omitted entries in a row would merge into one gap
        }
        model.put(last, entry);
        next = last + 1;
      }
      log.append(batch);
      log = round % 17 == 0 ? log() : log;
    }
    assertTrue(FinalityFiles.list(directory).size() > 2);
    for (FinalityLog each : List.of(log, log())) {
      for (long slot = 0; slot <= next; slot++) {
        assertEquals(
            Optional.ofNullable(model.ceilingEntry(slot)).map(Map.Entry::getValue),
            each.read(slot));
      }
      assertEquals(
          model.values().stream().filter(ChainEntry.Gap.class::isInstance).toList(),
          each.readGaps());
    }
  }

  @Test
  void truncationDeletesTheEntryOfItsSlot() throws IOException {
    log().append(chain(1, 300));
    for (long slot : List.of(280L, 257L, 2L)) {
      FinalityLog log = log();
      log.truncate(slot);
      assertEquals(chain(1, slot - 1), log.between(0, 300));
      assertEquals(chain(1, slot - 1), log().between(0, 300));
    }
  }

  @Test
  void refusesALogOfANewerFormat() throws IOException {
    log().append(List.of());
    Path file = directory.resolve(FinalityLog.FILE);
    byte[] header = Files.readAllBytes(file);
    header[8] = 2;
    Files.write(file, header);
    assertTrue(assertThrows(IOException.class, this::log).toString().contains("version 2"));
  }

  @Test
  void aReaderFollowsARotationAndPurgedFilesAreDeleted() throws IOException {
    FinalityLog writer = log();
    writer.append(chain(1, 20_000));
    FinalityLog reader = log();
    writer.append(chain(20_001, 21_000));
    assertEquals(Optional.of(chain(5, 5).getFirst()), reader.read(5));
    writer.purge(19_000);
    writer.deletePurgedFiles();
    assertEquals(19_001, writer.read(0).orElseThrow().firstSlot());
    assertEquals(2, FinalityFiles.list(directory).size());
    writer.purge(20_000);
    writer.deletePurgedFiles();
    assertEquals(List.of(directory.resolve(FinalityLog.FILE)), FinalityFiles.list(directory));
    assertEquals(20_001, log().read(0).orElseThrow().firstSlot());
  }

  @Test
  void corruptRecordsAreRebuiltFromParentIdsAsFarAsBlocksAreStored() throws IOException {
    log().append(chain(1, 20_000));
    log().append(chain(20_001, 20_010));
    for (long record : List.of(0L, 9L, 10L, 499L, 19_999L)) {
      corrupt("finalized-0000000000000001.log", record);
    }
    corrupt(FinalityLog.FILE, 0);
    corrupt(FinalityLog.FILE, 9);
    FinalityLog log = log();
    assertEquals(5, log.corruptionMessages().size());
    assertEquals(
        List.of(notStored(10, 11), notStored(500, 500), notStored(20_000, 20_001)), log.readGaps());

    log.rebuild(block -> Optional.of(ref(block.slot() - 1)).filter(_ -> block.slot() != 500));

    for (FinalityLog each : List.of(log, log())) {
      assertEquals(List.of(), each.corruptionMessages());
      List<ChainEntry> expected = new ArrayList<>(chain(1, 20_009));
      expected.set(499, notStored(500, 500));
      List<ChainEntry> actual = new ArrayList<>();
      each.between(0, Long.MAX_VALUE).forEach(actual::add);
      assertEquals(expected, actual);
    }
  }

  @Test
  void aRecordCorruptedWhileTheLogIsOpenIsAnErrorAndNoGap() throws IOException {
    List<IOException> failures = new ArrayList<>();
    FinalityLog log = FinalityLog.open(directory, failures::add);
    log.append(chain(1, 3_000));
    corrupt(FinalityLog.FILE, 9);
    assertEquals(List.of(assertThrows(IOException.class, () -> log.read(10))), failures);
    assertTrue(failures.getFirst().toString().contains("slot 10 is corrupt"), failures::toString);
    assertEquals(Optional.of(chain(11, 11).getFirst()), log.read(11));
  }

  @Test
  void slotsAreFoundAcrossSegmentsWithAndWithoutTheCatalog() throws IOException {
    var random = new Random(2);
    var options = new StoreOptions(1 << 30, Duration.ofDays(36_500), 4 << 10);
    NavigableMap<Long, Integer> model = new TreeMap<>();
    try (ShredStore store = ShredStore.open(directory, options)) {
      for (long head = 5_000; model.size() < 600; head += random.nextInt(12)) {
        // Most shreds belong to the current slot, but some to a much older or much newer one.
        long slot = head + List.of(0, 0, 0, 0, -3_000, 200_000).get(random.nextInt(6));
        byte[] shred = EndlessWriter.shred(slot, 0);
        store.append(1, shred, 0, shred.length);
        store.commit();
        model.merge(slot, 1, Integer::sum);
      }
      assertMatches(model, store.content());
    }
    Path catalog = directory.resolve("index/segments");
    assertTrue(Files.exists(catalog));
    assertMatches(model, StoreContent.open(directory));
    Files.write(catalog, new byte[100]);
    assertMatches(model, StoreContent.open(directory));

    Path first = new Segment(directory, 1).path();
    ShredStore.open(directory, options).close();
    Files.write(first, new byte[100]);
    assertTrue(StoreContent.open(directory).table().all().getFirst().hasCorruptHeader);
  }

  private static void assertMatches(NavigableMap<Long, Integer> model, StoreContent content)
      throws IOException {
    assertEquals(model, content.shredCounts(Long.MIN_VALUE, Long.MAX_VALUE));
    assertEquals(model.subMap(5_100L, true, 7_000L, true), content.shredCounts(5_100, 7_000));
    assertEquals(OptionalLong.of(model.lastKey()), content.highestSlot());
    assertEquals(OptionalLong.empty(), content.lowestSlotFrom(model.lastKey() + 1));
    long previous = -1;
    for (var each : model.entrySet()) {
      assertEquals(OptionalLong.of(each.getKey()), content.lowestSlotFrom(previous + 1));
      assertEquals(each.getValue(), content.shredCount(each.getKey()));
      previous = each.getKey();
    }
  }

  /// The sample is the checkpoint file of a ledger whose purged slot is 20 and whose unverified
  /// slot is 77.
  @Test
  void opensAnIndexFileOfVersion1() throws IOException {
    log().append(chain(1, 30));
    Fixtures.copyResource(
        getClass(),
        "checkpoint-v1.dat",
        Files.createDirectory(directory.resolve("index")).resolve("checkpoint"));
    StoreContent content = StoreContent.open(directory);
    assertEquals(21, content.finality().read(0).orElseThrow().firstSlot());
    assertEquals(77, content.checkpoint().unverifiedSlot());
  }
}
