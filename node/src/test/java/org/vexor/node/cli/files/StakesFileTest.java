package org.vexor.node.cli.files;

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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.solana.Pubkey;
import org.vexor.solana.cluster.StakesJson;
import org.vexor.solana.cluster.StakesReader;
import org.vexor.tpu.server.Stakes;

final class StakesFileTest {
  /// Editors on Windows add a byte order mark.
  @Test
  void readsAFileWithAByteOrderMark(@TempDir Path directory) throws Exception {
    String text = "\uFEFF4Zp1PzFDshdvmFXSJVfYnJ1hxG4fYf8NF6f1juJQHt9h 5000\r\n";
    for (Charset charset : new Charset[] {StandardCharsets.UTF_8, StandardCharsets.UTF_16LE}) {
      Path file = Files.write(directory.resolve("stakes"), text.getBytes(charset));
      assertEquals(5_000, Stakes.fixed(StakesReader.read(file)).total());
    }
  }

  @Test
  void rejectsABlankFile(@TempDir Path directory) throws Exception {
    Path file = Files.createFile(directory.resolve("stakes"));
    assertThrows(IllegalArgumentException.class, () -> StakesReader.read(file));
  }

  @Test
  void skipsAHeaderAndRejectsConflictingDuplicates() {
    String line = Pubkey.ZERO + ",5\n";
    // An identity may be repeated with the same stake, but not with a different one.
    assertEquals(Map.of(Pubkey.ZERO, 5L), StakesJson.parse("identity,stake\n" + line + line));
    var error =
        assertThrows(
            IllegalArgumentException.class, () -> StakesJson.parse(line + Pubkey.ZERO + ",7"));
    assertTrue(String.valueOf(error.getMessage()).startsWith("line 2: duplicate"));
  }

  /// `KEY` stands for an identity public key. Each text gives that identity a stake of 5 lamports.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "KEY = 5 # comment",
        "\"KEY\";\"5\"\n;",
        "KEY\t5\tFoo, Inc.",
        "KEY,5,\"Foo; # 1\"",
        "Stakes\n\nIdentity,Activated Stake\nKEY,5",
        "Identity Activated Stake\nKEY 5",
        "rank;vote account;identity;commission;stake (lamports)\n1;Vote111111111111111111111111111111111111111;KEY;7;5"
      })
  void readsVariousTableFormats(String text) {
    assertEquals(
        Map.of(Pubkey.ZERO, 5L), StakesJson.parse(text.replace("KEY", Pubkey.ZERO.toString())));
  }

  /// `KEY` stands for an identity public key. In each text, the last line is the invalid one.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "KEY,1,000",
        "identity,stake\nKEY,1,000",
        "KEY;1.000",
        "KEY 5 SOL",
        "identity,stake_sol\nKEY,5",
        "KEY,KEY,5",
        "identity,stake\nKEY&nbsp;,5",
        "KEY,\"5",
        "KEY,1.5E+9"
      })
  void rejectsAmbiguousRowsAndReportsTheLineNumber(String text) {
    var error =
        assertThrows(
            IllegalArgumentException.class,
            () -> StakesJson.parse(text.replace("KEY", Pubkey.ZERO.toString())));
    assertTrue(String.valueOf(error.getMessage()).startsWith("line " + text.lines().count()));
  }
}
