package org.vexor.turbine.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Opens ledgers that the `StoreRecorder` of each release wrote; 66c5a34 had none. Each holds the
/// blocks of slots 100 to 104 and 110 to 111 with shred version 7, in two sealed segments and an
/// open one. Where the release has a finalized chain, it ends in slot 110 and has a gap before it.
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
    "d7bc6d58, true, 111"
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
}
