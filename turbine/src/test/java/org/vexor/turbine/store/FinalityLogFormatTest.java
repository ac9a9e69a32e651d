package org.vexor.turbine.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.provider.MethodSource;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;

final class FinalityLogFormatTest {
  private static final List<ChainEntry> CHAIN =
      List.of(
          block(10, 9), new ChainEntry.Gap(11, 20, ChainEntry.Reason.UNAVAILABLE), block(25, 20));

  private static ChainEntry block(long slot, long parent) {
    byte[] id = new byte[Hash.LENGTH];
    Arrays.fill(id, (byte) slot);
    return new ChainEntry.Block(new BlockRef(slot, Hash.of(id)), parent);
  }

  /// Returns [#CHAIN] as a log file of format version 1: a 16-byte header and three 56-byte
  /// records.
  private static byte[] sample() throws IOException {
    try (InputStream in = FinalityLogFormatTest.class.getResourceAsStream("finalized-v1.dat")) {
      return in.readAllBytes();
    }
  }

  private static List<ChainEntry> read(byte[] bytes) throws IOException {
    Path directory = Files.createTempDirectory("vexor-finality");
    Path file = Files.write(directory.resolve(FinalityLog.FILE), bytes);
    try {
      FinalityLog log = FinalityLog.open(directory, Assertions::fail);
      return log.between(0, Long.MAX_VALUE);
    } finally {
      Files.delete(file);
      Files.delete(directory);
    }
  }

  @Test
  void version1IsReadAndWritten(@TempDir Path directory) throws IOException {
    assertEquals(CHAIN, read(sample()));
    FinalityLog log = FinalityLog.open(directory, Assertions::fail);
    for (ChainEntry entry : CHAIN) {
      log.append(List.of(entry));
    }
    assertArrayEquals(sample(), Files.readAllBytes(directory.resolve(FinalityLog.FILE)));
  }

  @Test
  void findsTheBlockOfExactlyOneSlotAndTheEntryBeforeIt(@TempDir Path directory)
      throws IOException {
    Files.write(directory.resolve(FinalityLog.FILE), sample());
    FinalityLog log = FinalityLog.open(directory, Assertions::fail);
    assertEquals(Optional.of(CHAIN.getLast()), log.blockAt(25));
    for (long slot : new long[] {9, 20, 24, 26}) {
      assertEquals(Optional.empty(), log.blockAt(slot));
    }
    assertEquals(Optional.of(CHAIN.get(1)), log.before(CHAIN.getLast()));
    assertEquals(Optional.empty(), log.before(CHAIN.getFirst()));
  }

  @Property(tries = 60)
  void aTornWriteKeepsTheWholeRecords(@ForAll @IntRange(min = 16, max = 184) int length)
      throws IOException {
    assertEquals(CHAIN.subList(0, (length - 16) / 56), read(Arrays.copyOf(sample(), length)));
  }

  @Property(tries = 56)
  void aDamagedRecordReadsAsAGap(@ForAll @IntRange(min = 72, max = 127) int offset)
      throws IOException {
    byte[] bytes = sample();
    bytes[offset] ^= 4;
    assertEquals(
        List.of(
            CHAIN.getFirst(),
            new ChainEntry.Gap(11, 20, ChainEntry.Reason.NOT_STORED),
            CHAIN.getLast()),
        read(bytes));
  }

  static Stream<byte[]> seeds() throws IOException {
    return Stream.of(sample());
  }

  @MethodSource("seeds")
  @FuzzTest(maxDuration = "10s")
  void anyFileIsReadOrRefused(byte[] bytes) {
    try {
      assertTrue(read(bytes).stream().allMatch(entry -> entry.firstSlot() <= entry.lastSlot()));
    } catch (IOException e) {
      assertTrue(String.valueOf(e.getMessage()).contains("format version"));
    }
  }

  @Test
  void aBlockWithoutShredsIsRecordedAsAGap(@TempDir Path directory) throws IOException {
    var recorder =
        new StoreRecorder(
            ShredStore.open(directory, StoreOptions.ofBytes(1 << 20)), () -> 0, () -> 0);
    recorder.finalized(CHAIN.getFirst());
    recorder.onClose();
    assertEquals(
        List.of(new ChainEntry.Gap(10, 10, ChainEntry.Reason.NOT_STORED)),
        StoreContent.open(directory).finality().readGaps());
  }
}
