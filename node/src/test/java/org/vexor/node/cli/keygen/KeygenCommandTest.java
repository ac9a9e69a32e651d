package org.vexor.node.cli.keygen;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.CliRun;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.testkit.EffectOf;

final class KeygenCommandTest {
  @TempDir private Path directory;

  @Test
  @EffectOf("keygen --show")
  void createsAKeypairFileThatOnlyItsOwnerCanRead() throws Exception {
    Path file = directory.resolve("id.json");
    CliRun created = CliRun.of("keygen", file.toString());
    assertEquals(0, created.exitCode(), created.err());
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    Pubkey key = KeypairFile.read(file).publicKey();
    assertTrue(created.out().contains(key.toString()), created.out());

    CliRun shown = CliRun.of("keygen", "--show", file.toString());
    assertEquals(key + System.lineSeparator(), shown.out());
    assertEquals("", shown.err());
  }

  @Test
  @EffectOf("keygen --force")
  void replacesAKeyOnlyWhenForced() throws Exception {
    Path file = directory.resolve("id.json");
    CliRun.of("keygen", file.toString());
    String originalContent = Files.readString(file);
    CliRun refused = CliRun.of("keygen", file.toString());
    assertEquals(2, refused.exitCode());
    assertTrue(refused.err().contains("--force"), refused.err());
    assertEquals(originalContent, Files.readString(file));
    assertEquals(0, CliRun.of("keygen", "--force", file.toString()).exitCode());
    assertNotEquals(originalContent, Files.readString(file));
  }

  @Test
  void namesAMissingImportFile() {
    String source = directory.resolve("absent.json").toString();
    CliRun run = CliRun.of("keygen", "--from", source, directory.resolve("id.json").toString());
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains("--from " + source + ": no such file"), run.err());
  }

  @Test
  void invalidArgumentsGiveOneErrorLine() throws Exception {
    Path empty = Files.createFile(directory.resolve("empty.json"));
    Path malformed = Files.writeString(directory.resolve("words.json"), "[\"secret\", 1]");
    String[][] invalidArguments = {
      {},
      {"--show", directory.resolve("absent.json").toString()},
      {"--show", empty.toString()},
      {"--show", malformed.toString()},
      {"--show", directory.toString()},
      {"--show", "--force", malformed.toString()},
      {directory.resolve("no/such/directory.json").toString()},
      {"one.json", "two.json"},
    };
    for (String[] arguments : invalidArguments) {
      var command = new ArrayList<>(List.of("keygen"));
      command.addAll(List.of(arguments));
      CliRun run = CliRun.of(command.toArray(String[]::new));
      assertEquals(2, run.exitCode(), command + ": " + run.err());
      assertEquals(1, run.errLines().size(), run.err());
      // An error must not quote the contents of a keypair file, such as those of `malformed`.
      assertTrue(!run.err().contains("secret"), run.err());
      assertEquals("", run.out());
    }
  }
}
