package org.vexor.turbine.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.provider.MethodSource;
import org.vexor.turbine.shred.ShredLayout;

/// Tests how a store handles a ledger from another cluster, and damaged files.
final class StoreRecoveryTest {
  private static final StoreOptions SMALL =
      new StoreOptions(64 << 10, Duration.ofDays(36_500), 4 << 10);

  @TempDir private Path directory;

  private void write(int version, long firstSlot, int slots) throws IOException {
    try (var store = ShredStore.open(directory, SMALL, OptionalInt.of(version))) {
      for (long slot = firstSlot; slot < firstSlot + slots; slot++) {
        byte[] shred = EndlessWriter.shred(slot, 0);
        ByteBuffer.wrap(shred)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putShort(ShredLayout.VERSION_OFFSET, (short) version);
        store.append(0, shred, 0, shred.length);
        store.commit();
      }
    }
  }

  @Test
  void olderLedgersOfOtherClustersCountTowardsTheSizeLimit() throws IOException {
    Path otherClusterDirectory = directory.resolve(OtherClusterLedger.DIRECTORY_NAME);
    write(1, 1_000, 5);
    write(1, 1_005, 5);
    FinalityLog.open(directory, Assertions::fail)
        .append(List.of(new ChainEntry.Gap(1, 999, ChainEntry.Reason.UNAVAILABLE)));
    write(2, 100, 2);
    assertEquals(
        Set.of(100L, 101L),
        StoreContent.open(directory).shredCounts(Long.MIN_VALUE, Long.MAX_VALUE).keySet());
    assertEquals(Optional.empty(), StoreContent.open(directory).finality().last());
    assertEquals(
        10,
        StoreContent.open(otherClusterDirectory)
            .shredCounts(Long.MIN_VALUE, Long.MAX_VALUE)
            .size());
    write(3, 200, 1);
    assertEquals(
        Set.of(100L, 101L),
        StoreContent.open(otherClusterDirectory)
            .shredCounts(Long.MIN_VALUE, Long.MAX_VALUE)
            .keySet());
    Path older = directory.resolve("other-cluster-0000000000000001");
    assertEquals(10, StoreContent.open(older).shredCounts(0, 2_000).size());
    long newestBytes = StoreContent.open(otherClusterDirectory).bytes();
    write(3, 201, 100);
    long currentBytes = StoreContent.open(directory).bytes();
    assertEquals(List.of(newestBytes, currentBytes), ShredStore.sizesOf(directory));
    assertTrue(currentBytes <= SMALL.maxBytes());
  }

  static Stream<byte[]> seeds() {
    var index = ByteBuffer.allocate(SegmentFormat.INDEX_ENTRY_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    return Stream.of(EndlessWriter.shred(100, 0), index.putLong(100).putInt(-1).putInt(99).array());
  }

  /// Builds a segment file that holds the fuzzed input as raw bytes and, with valid checksums, as a
  /// shred record and as an index record.
  @MethodSource("seeds")
  @FuzzTest
  void anySegmentCanBeRead(byte[] input) throws IOException {
    if (input == null) {
      return;
    }
    var crc = new CRC32C();
    var file =
        ByteBuffer.allocate(input.length + 4_096)
            .order(ByteOrder.LITTLE_ENDIAN)
            .put(SegmentFormat.header(1));
    byte[] shred = Arrays.copyOf(input, Segment.MIN_SHRED_BYTES);
    SegmentFormat.putRecord(file, crc, SegmentFormat.KIND_SHRED, 0, shred, 0, shred.length);
    int indexOffset = file.put(input).position();
    if (input.length % 2 == 0) {
      SegmentFormat.putRecord(
          file, crc, SegmentFormat.KIND_INDEX, 0, shred, 0, SegmentFormat.INDEX_ENTRY_BYTES);
      file.putLong(indexOffset).putLong(SegmentFormat.TRAILER_MAGIC);
    }
    Path path =
        Files.write(new Segment(directory, 1).path(), Arrays.copyOf(file.array(), file.position()));
    StoreContent content = StoreContent.open(directory);
    long shreds = content.verify().shreds();
    assertTrue(shreds >= 1);
    for (long slot : content.shredCounts(Long.MIN_VALUE, Long.MAX_VALUE).keySet()) {
      assertTrue(content.currentShreds(slot).size() <= shreds);
    }
    Files.delete(path);
  }

  @Test
  void aStartWithAWrongShredVersionIsUndone() throws IOException {
    write(1, 1_000, 5);
    var gap = new ChainEntry.Gap(1, 999, ChainEntry.Reason.UNAVAILABLE);
    FinalityLog.open(directory, Assertions::fail).append(List.of(gap));
    write(2, 0, 0);
    write(3, 0, 0);
    assertEquals(Map.of(), StoreContent.open(directory).shredCounts(0, 2_000));

    write(1, 1_005, 1);

    StoreContent content = StoreContent.open(directory);
    assertEquals(6, content.shredCounts(0, 2_000).size());
    assertEquals(Optional.of(gap), content.finality().last());
  }
}
