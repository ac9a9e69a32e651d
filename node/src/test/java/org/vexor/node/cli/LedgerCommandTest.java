package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.VexorProcess;
import org.vexor.testkit.Fixtures;
import org.vexor.testkit.net.RequiresRoot;

final class LedgerCommandTest {
  @TempDir private Path folder;

  private static CliRun done(String... arguments) {
    CliRun run = CliRun.of(arguments);
    assertEquals(0, run.exitCode(), run.err());
    return run;
  }

  @Test
  void whatWasImportedIsToldCheckedAndExported() {
    String capture = Fixtures.solana("validator/agave-4.5.0-slots-157-159.bin.gz").toString();
    String ledger = folder.resolve("ledger").toString();
    String out = done("ledger", "import", ledger, capture).out();
    assertEquals("1,088 shreds added, 0 duplicates, 0 invalid datagrams\n", out);
    out = done("ledger", "import", ledger, capture).out();
    assertEquals("0 shreds added, 1,088 duplicates, 0 invalid datagrams\n", out);
    out = done("ledger", "info", ledger).out();
    assertTrue(out.startsWith("3 slots from 157 to 159, 1,088 shreds in 1 file"), out);
    assertEquals("1,088 shreds intact, 0 bytes damaged\n", done("ledger", "verify", ledger).out());

    for (String name : new String[] {"all.pcap", "all.bin.gz"}) {
      String file = folder.resolve(name).toString();
      done("ledger", "export", ledger, file);
      assertEquals(
          done("shreds", "decode", capture).out(), done("shreds", "decode", file).out(), name);
      assertEquals(2, CliRun.of("ledger", "export", ledger, file).exitCode(), "is there already");
    }
    assertEquals(
        done("shreds", "decode", "--json", capture).out(),
        done("ledger", "slot", "--json", ledger, "157-159").out());
  }

  @Test
  void aFolderThatCannotBeWrittenIsNamed() throws IOException {
    Path file = Files.createFile(folder.resolve("file"));
    CliRun run =
        CliRun.of("run", "--shred-version=5", "--tvu-bind=127.0.0.1:0", "--ledger=" + file);
    assertEquals("vexor: --ledger " + file + ": not a directory\n", run.err());
    assertEquals(2, run.exitCode());
  }

  @Test
  @RequiresRoot
  void aDiskThatIsReadOnlyIsNamed() throws Exception {
    List<String> onReadOnlyDisk =
        List.of(
            "unshare",
            "--mount",
            "sh",
            "-c",
            "mount -t tmpfs -o ro none \"$0\" && exec \"$@\"",
            folder.toString());
    try (VexorProcess node =
        VexorProcess.startBehind(
            onReadOnlyDisk,
            "run",
            "--shred-version=5",
            "--tvu-bind=127.0.0.1:0",
            "--ledger=" + folder)) {
      assertEquals(2, node.awaitEnd());
      assertEquals(
          "vexor: --ledger "
              + folder
              + ": Read-only file system; under systemd, add the directory to ReadWritePaths= with 'systemctl edit'",
          node.err().getLast());
    }
  }

  @Test
  void namesWhatIsNotThereOrDamaged() throws IOException {
    String ledger = folder.resolve("ledger").toString();
    assertEquals(
        "vexor: " + ledger + ": no such directory\n", CliRun.of("ledger", "info", ledger).err());
    String capture = Fixtures.solana("alpenglow/tower.shreds.gz").toString();
    done("ledger", "import", ledger, capture);
    assertEquals(2, CliRun.of("ledger", "slot", ledger, "5").exitCode());
    assertEquals(2, CliRun.of("ledger", "slot", ledger, "9-5").exitCode());
    Path file;
    try (var files = Files.newDirectoryStream(Path.of(ledger), "*.shreds")) {
      file = files.iterator().next();
    }
    try (RandomAccessFile damaged = new RandomAccessFile(file.toFile(), "rw")) {
      damaged.seek(5_000);
      damaged.write(1);
      damaged.write(2);
    }
    CliRun run = CliRun.of("ledger", "verify", ledger);
    assertEquals(2, run.exitCode());
    assertEquals("vexor: " + file + ": 1219 bytes are corrupt\n", run.err());
  }
}
