package org.vexor.node.cli.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.CliRun;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.EntryChain;
import org.vexor.testkit.EffectOf;
import org.vexor.testkit.Fixtures;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.turbine.capture.CaptureReader;
import org.vexor.turbine.capture.CaptureWriter;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shredder.BlockShredder;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.IdentifiedBlock;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreContent;
import org.vexor.turbine.store.StoreOptions;
import org.vexor.turbine.store.StoreRecorder;

final class LedgerCommandTest {
  @TempDir private Path directory;

  private static CliRun runSuccessfully(String... arguments) {
    CliRun run = CliRun.of(arguments);
    assertEquals(0, run.exitCode(), run.err());
    return run;
  }

  @Test
  void importsInspectsVerifiesAndExports() throws IOException {
    String capture = Fixtures.solana("validator/agave-4.5.0-slots-157-159.bin.gz").toString();
    String ledger = directory.resolve("ledger").toString();
    String out = runSuccessfully("ledger", "import", ledger, capture).out();
    assertEquals("1,088 shreds added, 0 duplicates, 0 invalid datagrams\n", out);
    out = runSuccessfully("ledger", "import", ledger, capture).out();
    assertEquals("0 shreds added, 1,088 duplicates, 0 invalid datagrams\n", out);
    out = runSuccessfully("ledger", "info", ledger).out();
    assertTrue(out.startsWith("3 slots from 157 to 159, 1,088 shreds in 1 file"), out);
    assertEquals(
        "1,088 shreds intact, 0 bytes damaged\n",
        runSuccessfully("ledger", "verify", ledger).out());

    for (String name : new String[] {"all.pcap", "all.bin.gz"}) {
      String file = directory.resolve(name).toString();
      runSuccessfully("ledger", "export", ledger, file);
      assertEquals(
          runSuccessfully("shreds", "decode", capture).out(),
          runSuccessfully("shreds", "decode", file).out(),
          name);
      assertEquals(
          2,
          CliRun.of("ledger", "export", ledger, file).exitCode(),
          "export must not overwrite an existing file");
    }
    var mapper = new ObjectMapper();
    JsonNode decoded =
        mapper.readTree(runSuccessfully("shreds", "decode", "--json", capture).out());
    JsonNode stored =
        mapper.readTree(runSuccessfully("ledger", "slot", "--json", ledger, "157-159").out());
    decoded.forEach(block -> ((ObjectNode) block).remove(List.of("recovered", "duplicates")));
    stored.forEach(
        block -> ((ObjectNode) block).remove(List.of("first_shred_time", "last_shred_time")));
    assertEquals(decoded, stored);
  }

  @Test
  void printsWhenTheShredsOfASlotWereStored() throws IOException {
    String ledger = directory.resolve("ledger").toString();
    Instant start = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    runSuccessfully(
        "ledger",
        "import",
        ledger,
        Fixtures.solana("validator/agave-4.5.0-slots-157-159.bin.gz").toString());
    JsonNode block =
        new ObjectMapper()
            .readTree(runSuccessfully("ledger", "slot", "--json", ledger, "157").out())
            .get(0);
    String first = block.path("first_shred_time").asText();
    String last = block.path("last_shred_time").asText();
    List<Instant> times = List.of(start, Instant.parse(first), Instant.parse(last), Instant.now());
    assertEquals(times.stream().sorted().toList(), times);
    String text = runSuccessfully("ledger", "slot", ledger, "157").out();
    assertTrue(
        text.contains(
            "  shreds        %s stored from %s to %s, rejected: none\n"
                .formatted(block.path("shreds"), first, last)),
        text);
  }

  @Test
  void reportsALedgerPathThatIsNotADirectory() throws IOException {
    Path file = Files.createFile(directory.resolve("file"));
    CliRun run =
        CliRun.of("run", "--shred-version=5", "--tvu-bind=127.0.0.1:0", "--ledger=" + file);
    assertEquals("vexor: --ledger " + file + ": not a directory\n", run.err());
    assertEquals(2, run.exitCode());
  }

  @Test
  @RequiresRoot
  void reportsAReadOnlyFileSystem() throws Exception {
    List<String> readOnlyMountWrapper =
        List.of(
            "unshare",
            "--mount",
            "sh",
            "-c",
            "mount -t tmpfs -o ro none \"$0\" && exec \"$@\"",
            directory.toString());
    try (VexorProcess node =
        VexorProcess.startWithWrapper(
            readOnlyMountWrapper,
            "run",
            "--shred-version=5",
            "--tvu-bind=127.0.0.1:0",
            "--ledger=" + directory)) {
      assertEquals(2, node.awaitExit());
      assertEquals(
          "vexor: --ledger "
              + directory
              + ": Read-only file system; under systemd, add the directory to ReadWritePaths= with 'systemctl edit'",
          node.err().getLast());
    }
  }

  @Test
  void namesTheFileThatCannotBeRead() throws IOException {
    // Every access through a symbolic link to itself fails with ELOOP, for root too.
    Path loop =
        Files.createSymbolicLink(directory.resolve("finalized.log"), Path.of("finalized.log"));
    String inside = CliRun.of("ledger", "info", directory.toString()).err();
    assertTrue(
        inside.startsWith("vexor: " + directory + ": finalized.log: Too many levels"), inside);
    String itself = CliRun.of("ledger", "info", loop.toString()).err();
    assertTrue(itself.startsWith("vexor: " + loop + ": Too many levels"), itself);
  }

  @Test
  void namesAnInputThatCannotBeOpened() throws IOException {
    Path socket = directory.resolve("socket");
    try (var channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      channel.bind(UnixDomainSocketAddress.of(socket));
      String error =
          CliRun.of("ledger", "import", directory.resolve("ledger").toString(), socket.toString())
              .err();
      assertTrue(error.startsWith("vexor: cannot copy " + socket), error);
    }
  }

  @Test
  void namesThePathThatTheUserGave() throws IOException {
    String ledger = directory.resolve("ledger").toString();
    String device = CliRun.of("ledger", "import", ledger, "/dev/null").err();
    assertTrue(device.startsWith("vexor: /dev/null: not a shred capture"), device);
    Path loop = Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));
    String unreadable = CliRun.of("ledger", "import", ledger, loop.toString()).err();
    assertTrue(unreadable.startsWith("vexor: " + loop + ": Too many levels"), unreadable);
    Path missing = directory.resolve("missing");
    String export = CliRun.of("ledger", "export", ledger, missing + "/out.pcap").err();
    assertTrue(export.startsWith("vexor: " + missing + ": no such directory"), export);
  }

  @Test
  void reportsMissingAndCorruptData() throws IOException {
    String ledger = directory.resolve("ledger").toString();
    assertEquals(
        "vexor: " + ledger + ": no such directory\n", CliRun.of("ledger", "info", ledger).err());
    String capture = Fixtures.solana("alpenglow/tower.shreds.gz").toString();
    assertEquals(
        "vexor: " + capture + ": not a directory\n", CliRun.of("ledger", "info", capture).err());
    runSuccessfully("ledger", "import", ledger, capture);
    // Slot 5 is not stored, and 9-5 is not a valid range.
    assertEquals(2, CliRun.of("ledger", "slot", ledger, "5").exitCode());
    assertEquals(2, CliRun.of("ledger", "slot", ledger, "9-5").exitCode());
    Path file;
    try (var files = Files.newDirectoryStream(Path.of(ledger), "*.shreds")) {
      file = files.iterator().next();
    }
    try (RandomAccessFile damaged = new RandomAccessFile(file.toFile(), "rw")) {
      // Overwrite two bytes of one record. The whole record, 1,219 bytes, is reported as corrupt.
      damaged.seek(5_000);
      damaged.write(1);
      damaged.write(2);
    }
    CliRun run = CliRun.of("ledger", "verify", ledger);
    assertEquals(2, run.exitCode());
    String fault = "vexor: " + file + ": 1219 bytes are corrupt, among the shreds of slot ";
    assertTrue(run.err().startsWith(fault), run.err());

    Path exported = directory.resolve("exported.bin");
    CliRun export = CliRun.of("ledger", "export", ledger, exported.toString());
    assertEquals(2, export.exitCode());
    assertTrue(export.err().startsWith(run.err()), export.err());
    assertTrue(Files.size(exported) > 0);
  }

  private String writeCapture(String name, List<byte[]> shreds) throws IOException {
    Path file = directory.resolve(name);
    try (var writer = CaptureWriter.u16List(Files.newOutputStream(file))) {
      for (byte[] shred : shreds) {
        writer.write(0, shred, 0, shred.length);
      }
    }
    return file.toString();
  }

  /// Shreds an empty block into `shreds`, and returns its ID. Variants share their first FEC set.
  private static BlockRef addBlock(int variant, List<byte[]> shreds) {
    ShredSink sink =
        (bytes, offset, length) -> shreds.add(Arrays.copyOfRange(bytes, offset, offset + length));
    var shredder = new BlockShredder(new Ed25519Signer(Keypair.fromSeed(new byte[32]))::sign, 7);
    shredder.begin(100, new BlockComponent.Header(99, Hash.ZERO), new byte[32], sink::accept);
    var footer = new BlockComponent.Footer(Hash.ZERO, variant, "test");
    return new BlockRef(100, shredder.end(footer, new EntryChain(Hash.ZERO).tick(1), sink::accept));
  }

  @Test
  void importsEveryBlockOfAnEquivocatingLeader() throws IOException {
    List<byte[]> shreds = new ArrayList<>();
    BlockRef loser = addBlock(0, shreds);
    BlockRef winner = addBlock(1, shreds);
    Path ledger = directory.resolve("ledger");
    String capture = writeCapture("both.bin", shreds);
    runSuccessfully("ledger", "import", ledger.toString(), capture);
    StoreContent content = StoreContent.open(ledger);
    assertTrue(content.isIntact(winner));
    assertTrue(content.isIntact(loser));
    String again = runSuccessfully("ledger", "import", ledger.toString(), capture).out();
    assertTrue(again.startsWith("0 shreds added"), again);
  }

  /// Returns some data shreds of the last FEC set of a variant.
  private static List<byte[]> partOfBlock(int variant) {
    List<byte[]> shreds = new ArrayList<>();
    BlockRef _ = addBlock(variant, shreds);
    return shreds.subList(shreds.size() - 50, shreds.size() - 40);
  }

  @Test
  void aPartOfAnotherBlockDoesNotDisplaceTheLastCompleteOne() throws IOException {
    List<byte[]> shreds = new ArrayList<>(partOfBlock(1));
    BlockRef _ = addBlock(0, shreds);
    BlockRef block = addBlock(1, shreds);
    shreds.addAll(partOfBlock(2));
    Path ledger = directory.resolve("ledger");
    runSuccessfully("ledger", "import", ledger.toString(), writeCapture("all.bin", shreds));
    assertTrue(
        IdentifiedBlock.find(block, StoreContent.open(ledger).currentShreds(100)).isPresent());
  }

  @Test
  void anImportDoesNotRestoreABlockThatLostToTheFinalizedOne() throws IOException {
    List<byte[]> shreds = new ArrayList<>();
    BlockRef loser = addBlock(0, shreds);
    shreds.addAll(partOfBlock(1));
    Path ledger = record(shreds, addBlock(1, new ArrayList<>()));
    runSuccessfully("ledger", "import", ledger.toString(), writeCapture("all.bin", shreds));
    assertTrue(IdentifiedBlock.find(loser, StoreContent.open(ledger).currentShreds(100)).isEmpty());
  }

  /// Writes a ledger as a node does, and returns its directory.
  private Path record(List<byte[]> shreds, BlockRef finalized) throws IOException {
    Path ledger = directory.resolve("ledger");
    var store = ShredStore.open(ledger, StoreOptions.ofBytes(1 << 30));
    var recorder = new StoreRecorder(store, () -> 0, () -> 1L << 62);
    shreds.forEach(shred -> recorder.accept(shred, 0, shred.length));
    recorder.finalized(new ChainEntry.Block(finalized, 99));
    recorder.onClose();
    return ledger;
  }

  @Test
  @EffectOf("ledger verify --repair")
  void requestsTheRepairOfAnIncompleteFinalizedBlock() throws IOException {
    Path ledger = record(partOfBlock(0), addBlock(0, new ArrayList<>()));
    Path request = ledger.resolve("index/repair");

    assertEquals(2, CliRun.of("ledger", "verify", ledger.toString()).exitCode());
    assertFalse(Files.exists(request));
    CliRun run = CliRun.of("ledger", "verify", "--repair", ledger.toString());
    assertTrue(Files.exists(request), run::toString);
  }

  @Test
  void theExportOfARepairedLedgerCanBeImported() throws IOException {
    List<byte[]> shreds = new ArrayList<>();
    BlockRef block = addBlock(0, shreds);
    byte[] altered = shreds.getFirst().clone();
    altered[500] ^= 1;
    shreds.addFirst(altered);
    Path ledger = record(shreds, block);

    String file = directory.resolve("all.bin").toString();
    String out = runSuccessfully("ledger", "export", ledger.toString(), file).out();
    Path copy = directory.resolve("copy");
    runSuccessfully("ledger", "import", copy.toString(), file);
    assertTrue(StoreContent.open(copy).isIntact(block));
    assertEquals(shreds.size() - 1, StoreContent.open(copy).shredCount(100));
    assertTrue(out.endsWith(", 1 altered copies omitted\n"), out);
  }

  @Test
  void refusesAnImportWhileTheOnlyLedgerIsSetAside() throws IOException {
    String capture = Fixtures.solana("validator/agave-4.5.0-slots-157-159.bin.gz").toString();
    Path ledger = directory.resolve("ledger");
    var _ = runSuccessfully("ledger", "import", ledger.toString(), capture);
    ShredStore.open(ledger, StoreOptions.ofBytes(1 << 30), OptionalInt.of(1)).close();

    CliRun run = CliRun.of("ledger", "import", ledger.toString(), capture);
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains("set aside in other-cluster"), run.err());
  }

  @ParameterizedTest
  @CsvSource({
    "500, different Merkle roots, '63 shreds added, 1,024 duplicates'",
    ShredLayout.VERSION_OFFSET + ", shred version, '1,087 shreds added, 0 duplicates'"
  })
  void neverStoresAnInconsistentShred(int alteredOffset, String reason, String remainder)
      throws IOException {
    List<byte[]> shreds = new ArrayList<>();
    var _ =
        CaptureReader.read(
            Fixtures.solana("validator/agave-4.5.0-slots-157-159.bin.gz"), shreds::add);
    byte[] altered = shreds.removeFirst();
    altered[alteredOffset] ^= 1;
    String bad = writeCapture("bad.bin", List.of(altered));
    String good = writeCapture("good.bin", shreds);
    String ledger = directory.resolve("ledger").toString();

    CliRun together = CliRun.of("ledger", "import", ledger, bad, good);
    assertEquals(2, together.exitCode());
    assertTrue(together.err().contains(reason), together.err());
    assertEquals(
        remainder + ", 0 invalid datagrams\n",
        runSuccessfully("ledger", "import", ledger, good).out());
    CliRun later = CliRun.of("ledger", "import", ledger, bad);
    assertEquals(2, later.exitCode());
    assertTrue(later.err().contains(reason), later.err());
    assertEquals(
        "1,087 shreds intact, 0 bytes damaged\n",
        runSuccessfully("ledger", "verify", ledger).out());
  }
}
