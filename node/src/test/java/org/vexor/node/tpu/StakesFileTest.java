package org.vexor.node.tpu;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.solana.Pubkey;
import org.vexor.solana.cluster.StakesJson;

final class StakesFileTest {
  /// As editors on Windows save it.
  @Test
  void readsLinesWithAMarkBeforeThem(@TempDir Path folder) throws Exception {
    String text = "\uFEFF4Zp1PzFDshdvmFXSJVfYnJ1hxG4fYf8NF6f1juJQHt9h 5000\r\n";
    for (Charset charset : new Charset[] {StandardCharsets.UTF_8, StandardCharsets.UTF_16LE}) {
      Path file = Files.write(folder.resolve("stakes"), text.getBytes(charset));
      assertEquals(5_000, StakesFile.read(file).total());
    }
  }

  @Test
  void skipsAHeaderAndRefusesConflictingDuplicates() {
    String line = Pubkey.ZERO + ",5\n";
    assertEquals(Map.of(Pubkey.ZERO, 5L), StakesJson.parse("identity,stake\n" + line + line));
    var refused =
        assertThrows(
            IllegalArgumentException.class, () -> StakesJson.parse(line + Pubkey.ZERO + ",7"));
    assertTrue(String.valueOf(refused.getMessage()).startsWith("line 2: duplicate"));
  }
}
