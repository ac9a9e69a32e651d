package org.vexor.turbine.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;

/// Opens ledgers that the `StoreRecorder` of each release wrote; 66c5a34 had none. Each `ledger-
/// COMMIT.zip` holds the blocks of slots 100 to 104 and 110 to 111 with shred version 7, in two
/// sealed segments and an open one. Where the release has a finalized chain, it ends in slot 110
/// and has a gap before it.
final class ReleasedLedgersTest {
  private static final List<Long> SLOTS = List.of(100L, 101L, 102L, 103L, 104L, 110L, 111L);
  private static final int SHREDS_PER_BLOCK = 96;

  @TempDir private Path directory;

  private void unzip(String resource) throws IOException {
    try (var zip =
        new ZipInputStream(Objects.requireNonNull(getClass().getResourceAsStream(resource)))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = directory.resolve(entry.getName());
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Files.copy(zip, file);
      }
    }
  }

  private static void assertWhole(StoreContent content, boolean hasChain) throws IOException {
    assertEquals(
        new StoreContent.Check((long) SLOTS.size() * SHREDS_PER_BLOCK, 0, List.of(), List.of()),
        content.verify());
    assertEquals(SLOTS, List.copyOf(content.shredCounts(0, 1_000).keySet()));
    List<ChainEntry> chain = new ArrayList<>();
    for (long slot : SLOTS) {
      IdentifiedBlock stored =
          IdentifiedBlock.findAll(slot, content.currentShreds(slot)).getFirst();
      assertEquals(SHREDS_PER_BLOCK, stored.shreds().size());
      chain.add(new ChainEntry.Block(stored.block(), stored.parent().slot()));
    }
    chain.removeLast();
    chain.add(5, new ChainEntry.Gap(105, 109, ChainEntry.Reason.UNAVAILABLE));
    assertEquals(hasChain ? chain : List.of(), content.finality().between(0, 1_000));
  }

  /// The hex dump is the `index/checkpoint` that release 0.6.0 wrote.
  @Test
  void readsACheckpointWithAnUnwrittenSlot() throws IOException {
    unzip("ledger-ef84fec1.zip");
    Files.write(
        directory.resolve("index/checkpoint"),
        HexFormat.of()
            .parseHex(
                "5645585441424c45010000000b906d30ffffffffffffffff6f000000000000006600000000000000"));
    Checkpoint checkpoint = StoreContent.open(directory).checkpoint();
    assertEquals(111, checkpoint.unverifiedSlot());
    assertEquals(102, checkpoint.unwrittenSlot());
  }

  @ParameterizedTest
  @CsvSource({
    "c46e6e7, false, -1",
    "760deec1, true, -1",
    "6ce4cf1e, true, 111",
    "6f1be7d5, true, 111",
    "ef84fec1, true, 111",
    "7f2b0086, true, 111",
    "88194d89, true, 111",
    "7c6e1ba7, true, 111",
    "d7bc6d58, true, 111",
    "d22f9454, true, 111"
  })
  void opensWhole(String release, boolean hasChain, long unverifiedSlot) throws IOException {
    unzip("ledger-" + release + ".zip");
    assertWhole(StoreContent.open(directory), hasChain);

    var options = new StoreOptions(1 << 30, Duration.ofDays(36_500), 300 << 10);
    try (ShredStore store = ShredStore.open(directory, options, OptionalInt.of(7))) {
      assertEquals(List.of(), store.rebuildFinality(_ -> Optional.empty()));
      assertEquals(unverifiedSlot, store.unverifiedSlot());
      assertWhole(store.content(), hasChain);
    }
    assertWhole(StoreContent.open(directory), hasChain);
  }

  /// The sample has one shred in each of the slots 1 to 512, in 128 sealed segments, which
  /// `index/segments` summarizes. Its chain fills a `finalized-N.log`, and `index/repair` requests
  /// slots 5 and 9.
  @Test
  void opensALongLedger() throws IOException {
    unzip("long-ledger-6ce4cf1e.zip");
    StoreContent content = StoreContent.open(directory);
    Map<Long, Integer> counts = content.shredCounts(0, 1_000);
    assertEquals(LongStream.rangeClosed(1, 512).boxed().toList(), List.copyOf(counts.keySet()));
    List<ChainEntry> chain = new ArrayList<>();
    content.finality().between(0, Long.MAX_VALUE).forEach(chain::add);
    assertEquals(
        LongStream.rangeClosed(1, 16_386)
            .mapToObj(slot -> new ChainEntry.Block(new BlockRef(slot, Hash.ZERO), slot - 1))
            .toList(),
        chain);

    var suspects = new SuspectSlots();
    suspects.takeRequest(directory);
    assertEquals(OptionalLong.of(5), suspects.first());
    assertEquals(OptionalLong.of(9), suspects.last());

    // With the segments zeroed at their recorded length and time, only the cache has the summaries.
    List<String> summaries = segmentSummaries();
    assertEquals(128, summaries.size());
    for (Segment segment : sealedSegments()) {
      Files.write(segment.path(), new byte[(int) Files.size(segment.path())]);
      Files.setLastModifiedTime(segment.path(), FileTime.fromMillis(1_700_000_000_000L));
    }
    assertEquals(summaries, segmentSummaries());
  }

  private List<Segment> sealedSegments() throws IOException {
    return new SegmentCatalog(directory).load().stream().filter(each -> each.isSealed).toList();
  }

  private List<String> segmentSummaries() throws IOException {
    return sealedSegments().stream()
        .map(each -> each.shredCount + " " + each.newestNs + " " + Arrays.toString(each.spans))
        .toList();
  }

  /// The sample has the ledger of shred version 7 in `other-cluster-N`, with its `unverified` file,
  /// that of version 8 in `other-cluster`, and that of version 9 as the current one.
  @ParameterizedTest
  @CsvSource({"7, '[100, 101, 103]', '[100, 101, 103]'", "8, [200], []", "9, [300], []"})
  void opensTheLedgerOfEachCluster(int shredVersion, String slots, String unverified)
      throws IOException {
    unzip("three-clusters-0.8.0.zip");
    try (var store =
        ShredStore.open(directory, StoreOptions.ofBytes(1 << 30), OptionalInt.of(shredVersion))) {
      assertEquals(slots, store.content().shredCounts(0, 1_000).keySet().toString());
      assertEquals(
          unverified,
          LongStream.range(0, 1_000).filter(store::mayBeUnverified).boxed().toList().toString());
    }
  }
}
