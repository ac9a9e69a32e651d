package org.vexor.node.cli.tpu;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.CliRun;
import org.vexor.node.cli.RunningCommand;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.testkit.EffectOf;
import org.vexor.testkit.net.FreePorts;

/// Tests `vexor tpu send` against `vexor tpu serve`.
final class TpuCommandsTest {
  @TempDir private Path directory;

  @Test
  @EffectOf({
    "tpu serve --listen",
    "tpu serve --identity",
    "tpu serve --stakes",
    "tpu serve --json",
    "tpu send --to",
    "tpu send --identity",
    "tpu send --count",
    "tpu send --json"
  })
  void senderAndServerReportTheSameCount() throws Exception {
    Path clientKeyFile = directory.resolve("client.json");
    Pubkey clientKey = KeypairFile.generate(clientKeyFile, false).publicKey();
    Path serverKeyFile = directory.resolve("server.json");
    Pubkey serverKey = KeypairFile.generate(serverKeyFile, false).publicKey();
    Path stakesFile =
        Files.writeString(directory.resolve("stakes"), "# one\n" + clientKey + " 1000\n");
    String address = "127.0.0.1:" + FreePorts.reserve();
    try (var server =
        RunningCommand.start(
            "tpu",
            "serve",
            "--listen",
            address,
            "--identity",
            serverKeyFile.toString(),
            "--stakes",
            stakesFile.toString(),
            "--json")) {
      server.awaitOut("\"event\":\"listening\"");
      CliRun sendRun =
          CliRun.of(
              "tpu",
              "send",
              "--to",
              serverKey + "@" + address,
              "--identity",
              clientKeyFile.toString(),
              "--count",
              "300",
              "--rate",
              "1000",
              "--size",
              "1500",
              "--json");
      assertEquals(0, sendRun.exitCode(), sendRun.out() + sendRun.err());
      assertTrue(sendRun.out().contains("\"acknowledged\":300"), sendRun.out());
      server.awaitOut("\"total_transactions\":300");
      CliRun serveRun = server.stop();
      assertEquals(0, serveRun.exitCode(), serveRun.err());
      // The server must count one connection from a staked client.
      assertTrue(serveRun.out().contains("\"staked\":1"), serveRun.out());
      assertTrue(serveRun.out().contains("\"received\":300"), serveRun.out());
    }
  }

  @Test
  void invalidArgumentsAreReported() throws Exception {
    Path stakesFile = Files.writeString(directory.resolve("stakes"), "not a key\n");
    String[][] invalidArguments = {
      {"send", "--to", "nowhere"},
      {"send", "--to", "127.0.0.1:9009", "--count", "0"},
      {"send", "--to", "xyz@127.0.0.1:9009"},
      {"send", "--to", "127.0.0.1:9009", "--size", "5000"},
      {"send", "--to", "127.0.0.1:9009", "--identity", directory.resolve("absent").toString()},
      {"serve", "--listen", "127.0.0.1"},
      {"serve", "--listen", "127.0.0.1:0", "--stakes", stakesFile.toString()},
      {},
    };
    for (String[] arguments : invalidArguments) {
      var command = new String[arguments.length + 1];
      command[0] = "tpu";
      System.arraycopy(arguments, 0, command, 1, arguments.length);
      CliRun run = CliRun.of(command);
      assertEquals(2, run.exitCode(), String.join(" ", command));
      assertTrue(run.err().startsWith("vexor"), run.err());
    }
  }
}
