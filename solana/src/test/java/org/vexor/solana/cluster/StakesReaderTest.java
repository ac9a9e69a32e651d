package org.vexor.solana.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.base.text.UserFile;
import org.vexor.solana.Pubkey;

/// Tests the command line's limits for stakes files, and that the library does not have them.
final class StakesReaderTest {
  private static final long SMALL_HEAP_BYTES = 96L << 20;

  /// The JVM's default heap on a host with 4 GiB of RAM, of which the kernel reports 3.5 GiB.
  private static final long ORDINARY_HEAP_BYTES = 866L << 20;

  private final Path file;

  StakesReaderTest(@TempDir Path directory) {
    file = directory.resolve("stakes");
  }

  private void assertRefused(long heapBytes, String reason) {
    var error =
        assertThrows(IllegalArgumentException.class, () -> StakesReader.read(file, heapBytes));
    assertTrue(String.valueOf(error.getMessage()).contains(reason), error::toString);
  }

  @Test
  void onlyTheLibraryAcceptsABlankFile() throws IOException {
    Files.writeString(file, " \n");
    assertEquals(Map.of(), StakesJson.parse(UserFile.CLUSTER_DATA.read(file)));
    assertRefused(ORDINARY_HEAP_BYTES, "the file is empty");
  }

  @Test
  void aLargeTableIsRefusedOnlyWithASmallHeap() throws IOException {
    String row = "\n" + Pubkey.ZERO + ",5";
    Files.writeString(file, "#".repeat(8 << 20) + row);
    assertEquals(Map.of(Pubkey.ZERO, 5L), StakesJson.parse(UserFile.CLUSTER_DATA.read(file)));
    assertEquals(Map.of(Pubkey.ZERO, 5L), StakesReader.read(file, ORDINARY_HEAP_BYTES));
    assertRefused(SMALL_HEAP_BYTES, "a table may have 8 MiB");
  }

  @Test
  void jsonIsRefusedOnlyIfTheValuesThatAreKeptExceedTheLimit() throws IOException {
    String values = "[" + "[],".repeat(1_000) + "0]";
    String accounts =
        "{\"nodePubkey\":\"%s\",\"activatedStake\":1,\"epochCredits\":%s},"
            .formatted(Pubkey.ZERO, values)
            .repeat(800);
    Files.writeString(file, "{\"current\":[" + accounts.replaceFirst(",$", "]}"));
    assertEquals(Map.of(Pubkey.ZERO, 800L), StakesReader.read(file, SMALL_HEAP_BYTES));

    Files.writeString(file, "{\"current\":[],\"other\":[" + (values + ",").repeat(800) + "0]}");
    assertRefused(SMALL_HEAP_BYTES, "limit of 48 MiB");
    assertEquals(Map.of(), StakesReader.read(file, ORDINARY_HEAP_BYTES));
    assertEquals(Map.of(), StakesJson.parse(UserFile.CLUSTER_DATA.read(file)));
  }
}
