package org.vexor.node.cli.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.node.cli.CliRun;
import org.vexor.node.cli.RunningCommand;

/// Tests the output and the option checks of `vexor tunnel udp`, without a running proxy.
final class TunnelCommandTest {
  @Test
  void opensItsPortsAndReportsAnUnreachableProxy() {
    CliRun run;
    try (var tunnel =
        RunningCommand.start(
            "tunnel",
            "udp",
            "--proxy",
            "127.0.0.1:9",
            "--http-versions",
            "1.1",
            "--target",
            "192.0.2.1:53",
            "--listen",
            "127.0.0.1:0",
            "--target",
            "[2001:db8::1]:53",
            "--listen",
            "127.0.0.1:0",
            "--metrics=0",
            "--status-socket",
            "none")) {
      // The metrics URL is printed last at start-up, which must not be interrupted.
      tunnel.awaitErr("/metrics");
      tunnel.awaitOut("proxy unreachable: ");
      run = tunnel.stop();
    }
    assertEquals(0, run.exitCode(), run.err());
    assertTrue(run.out().contains(" leads to 192.0.2.1:53 by 127.0.0.1:9"), run.out());
    assertTrue(run.out().contains(" leads to [2001:db8::1]:53"), run.out());
    assertTrue(run.out().contains("proxy unreachable: "), run.out());
    assertTrue(run.out().contains("payloads_out"), run.out());
  }

  @Test
  void socksNamesItsAddressAndItsProxy() {
    CliRun run =
        CliRun.of(
            "tunnel",
            "socks",
            "--proxy=127.0.0.1:9",
            "--listen=127.0.0.1:0",
            "--status-socket=none",
            "--seconds=1");
    assertTrue(run.out().contains(" leads to any target over SOCKS5 by 127.0.0.1:9"), run.out());
  }

  @Test
  void aMissingListenAddressEndsWithStatusOneAfterTheDuration() {
    CliRun run =
        CliRun.of(
            "tunnel",
            "udp",
            "--proxy=127.0.0.1:9",
            "--target=192.0.2.1:53",
            "--listen=192.0.2.9:0",
            "--seconds=1");
    assertEquals(1, run.exitCode(), run.err());
    assertTrue(run.err().contains("vexor: cannot bind 192.0.2.9 (--listen) after 1 s"), run.err());
  }

  @Test
  void invalidArgumentsGiveOneErrorLineWithoutSecrets() {
    String[][] invalidArguments = {
      {},
      {"--target", "192.0.2.1:53"},
      {"--target", "nowhere", "--listen", "127.0.0.1:0"},
      {"--target", "192.0.2.1:53", "--listen", "nowhere"},
      {"--target", "192.0.2.1:53", "--listen", "127.0.0.1:0", "--ca", "/absent.pem"},
      {"--target", "192.0.2.1:53", "--listen", "127.0.0.1:0", "--auth", "hunter2"},
      {"--target", "192.0.2.1:53", "--listen", "127.0.0.1:0", "--http-versions", "4"},
      {"--target", "192.0.2.1:53", "--listen", "127.0.0.1:0", "--tunnels", "0"},
    };
    for (String[] arguments : invalidArguments) {
      var command = new ArrayList<>(List.of("tunnel", "udp", "--proxy", "127.0.0.1:9"));
      command.addAll(List.of("--seconds", "1", "--status-socket", "none"));
      command.addAll(List.of(arguments));
      CliRun run = CliRun.of(command.toArray(String[]::new));
      assertEquals(2, run.exitCode(), command + ": " + run.err());
      assertEquals(1, run.errLines().size(), run.err());
      assertFalse(run.err().contains("hunter2"), run.err());
    }
  }
}
