package org.vexor.node.cli.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.CliRun;

/// Tests the start-up output and the option checks of `vexor proxy`.
final class ProxyCommandTest {
  @TempDir private Path directory;

  @Test
  void printsItsTemplateAndCaAndExits() {
    Path pkiDirectory = directory.resolve("pki");
    CliRun run =
        CliRun.of(
            "proxy",
            "--listen",
            "127.0.0.1:0",
            "--self-signed",
            pkiDirectory.toString(),
            "--seconds",
            "1",
            "--status-socket",
            "none");
    assertEquals(0, run.exitCode(), run.err());
    assertTrue(
        run.out().contains("/.well-known/masque/udp/{target_host}/{target_port}/"), run.out());
    assertTrue(run.out().contains(pkiDirectory.resolve("ca.pem").toString()), run.out());
    assertTrue(run.out().contains("tunnels_udp"), run.out());
    assertTrue(Files.exists(pkiDirectory.resolve("key.pem")));
  }

  @Test
  void invalidArgumentsGiveOneErrorLine() throws Exception {
    Path misspelledConfig =
        Files.writeString(directory.resolve("vexor.toml"), "[proxy]\nlissten = \"x\"\n");
    Path authWithoutPassword = Files.writeString(directory.resolve("auth"), "basic bob\n");
    Path emptyAuth = Files.writeString(directory.resolve("empty-auth"), "# none\n");
    String pkiDirectory = directory.resolve("pki").toString();
    String loopback = "127.0.0.1:0";
    String[][] invalidArguments = {
      {},
      {"--listen", "nowhere", "--self-signed", pkiDirectory},
      {"--listen", loopback},
      {"--listen", "0.0.0.0:0", "--self-signed", pkiDirectory},
      {"--listen", loopback, "--self-signed", pkiDirectory, "--allow", "10.0.0.1/8"},
      {
        "--listen",
        loopback,
        "--self-signed",
        pkiDirectory,
        "--auth",
        authWithoutPassword.toString()
      },
      {"--listen", loopback, "--self-signed", pkiDirectory, "--auth", emptyAuth.toString()},
      {"--listen", loopback, "--cert", "/absent.pem", "--key", "/absent.pem"},
      {"--listen", loopback, "--self-signed", pkiDirectory, "--cores", "0"},
      {"--config", misspelledConfig.toString()},
      {"--config", directory.resolve("absent.toml").toString()},
    };
    for (String[] arguments : invalidArguments) {
      var command = new ArrayList<>(List.of("proxy", "--seconds", "1"));
      command.addAll(List.of(arguments));
      CliRun run = CliRun.of(command.toArray(String[]::new));
      assertEquals(2, run.exitCode(), command + ": " + run.err());
      assertEquals(1, run.errLines().size(), run.err());
    }
  }
}
