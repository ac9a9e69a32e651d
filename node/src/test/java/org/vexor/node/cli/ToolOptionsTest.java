package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.testkit.EffectOf;
import org.vexor.testkit.Fixtures;
import org.vexor.turbine.capture.CaptureReader;
import org.vexor.turbine.capture.CaptureWriter;

/// The options of the commands that work on files.
final class ToolOptionsTest {
  private static final String CAPTURE = "validator/agave-4.5.0-slots-157-159.bin.gz";
  private static final int DATAGRAM_COUNT = 40;

  @TempDir private Path directory;

  private static JsonNode json(Object... arguments) throws IOException {
    return new ObjectMapper().readTree(RunningCommand.runSuccessfully(arguments).out());
  }

  private Path importLedger() {
    Path ledger = directory.resolve("ledger");
    RunningCommand.runSuccessfully("ledger", "import", ledger, Fixtures.solana(CAPTURE));
    return ledger;
  }

  @Test
  @EffectOf({
    "ledger info --json",
    "ledger slot --json",
    "ledger export --slots",
    "shreds decode --json",
    "shreds decode --leader"
  })
  void exportsAndDecodesOneSlot() throws IOException {
    Path ledger = importLedger();
    assertEquals(3, json("ledger", "info", "--json", ledger).path("slots").asInt());
    JsonNode slot = json("ledger", "slot", "--json", ledger, 158);
    assertEquals(158, slot.path(0).path("slot").asInt());

    Path file = directory.resolve("slot.bin");
    RunningCommand.runSuccessfully("ledger", "export", "--slots=158-158", ledger, file);
    assertEquals(
        List.of("158"),
        json("shreds", "decode", "--json", file)
            .valueStream()
            .map(block -> block.path("slot").asText())
            .toList());

    CliRun otherLeader =
        RunningCommand.run("shreds", "decode", "--leader=" + Keypair.generate().publicKey(), file);
    assertTrue(otherLeader.err().contains("bad_signature"), otherLeader::toString);
  }

  /// The datagrams that a replay delivered, by their positions in the capture, and its output.
  private record Replay(List<Integer> positions, String out) {}

  private Replay replay(String... options) throws IOException {
    List<byte[]> shreds = new ArrayList<>();
    var _ = CaptureReader.read(Fixtures.solana(CAPTURE), shreds::add);
    Path file = directory.resolve("capture.bin");
    List<ByteBuffer> datagrams = new ArrayList<>();
    try (var writer = CaptureWriter.u16List(Files.newOutputStream(file))) {
      for (byte[] shred : shreds.subList(0, DATAGRAM_COUNT)) {
        writer.write(0, shred, 0, shred.length);
        datagrams.add(ByteBuffer.wrap(shred));
      }
    }
    try (var receiver = DatagramChannel.open()) {
      receiver.bind(Endpoint.loopback(0).toSocketAddress()).configureBlocking(false);
      String to = "--to=127.0.0.1:" + receiver.socket().getLocalPort();
      CliRun run = RunningCommand.runSuccessfully("shreds", "replay", file, to, List.of(options));
      List<Integer> positions = new ArrayList<>();
      ByteBuffer buffer = ByteBuffer.allocate(2_048);
      while (receiver.receive(buffer.clear()) != null) {
        positions.add(datagrams.indexOf(buffer.flip()));
      }
      return new Replay(positions, run.out());
    }
  }

  @Test
  @EffectOf({
    "shreds replay --to",
    "shreds replay --loss",
    "shreds replay --shuffle",
    "shreds replay --seed",
    "shreds replay --rate"
  })
  void replaysWithLossInASeededOrderAtARate() throws IOException {
    Replay first = replay("--loss=0.3", "--shuffle", "--seed=2");
    assertTrue(first.positions().size() < DATAGRAM_COUNT, first::toString);
    assertNotEquals(first.positions().stream().sorted().toList(), first.positions());

    Replay second = replay("--loss=0.3", "--shuffle", "--seed=3", "--rate=100");
    assertNotEquals(first.positions(), second.positions());
    double seconds = Double.parseDouble(second.out().replaceFirst("(?s).* in (\\S+) s;.*", "$1"));
    assertTrue(seconds >= (second.positions().size() - 2) / 100.0, second::toString);
  }

  @Test
  @EffectOf("keygen --from")
  void importsAKey() throws IOException {
    Path source = directory.resolve("source.json");
    Path copy = directory.resolve("copy.json");
    Pubkey key = KeypairFile.generate(source, false).publicKey();

    RunningCommand.runSuccessfully("keygen", "--from=" + source, copy);

    assertEquals(key, KeypairFile.read(copy).publicKey());
  }

  @Test
  @EffectOf("config init --role")
  void writesOnlyTheTablesOfARole() {
    String text = RunningCommand.runSuccessfully("config", "init", "--role=proxy", "-").out();

    assertTrue(text.contains("[proxy]") && !text.contains("[run]"), text);
  }

  @Test
  @EffectOf("completion --man-pages")
  void writesManPages() {
    RunningCommand.runSuccessfully("completion", "fish", "--man-pages=" + directory);

    assertTrue(Files.exists(directory.resolve("vexor.1")));
  }

  @Test
  @EffectOf({"doctor --for", "doctor --program"})
  void checksTheProgramOfAnotherValidator() throws IOException {
    Path program = Files.createFile(directory.resolve("validator7"));

    CliRun run = RunningCommand.run("doctor", "--for=agave", "--program=" + program);

    assertTrue(run.out().contains(program.toString()), run::toString);
  }

  @Test
  void doctorChecksForNoValidatorButAgave() throws IOException {
    Path file = Files.writeString(directory.resolve("v.toml"), "[doctor]\nfor = 'firedancer'");
    for (CliRun run :
        List.of(
            RunningCommand.run("doctor", "--for=firedancer"),
            RunningCommand.run("config", "check", file))) {
      assertEquals(2, run.exitCode(), run::toString);
      assertTrue(run.err().contains("agave"), run::toString);
    }
  }
}
