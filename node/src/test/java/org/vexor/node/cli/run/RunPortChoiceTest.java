package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.node.cli.run.RunClusterOptionsTest.gossip;
import static org.vexor.node.cli.run.RunClusterOptionsTest.silentEntrypoint;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.node.cli.CliRun;
import org.vexor.packet.Endpoint;

/// Tests which UDP ports a node chooses for itself. The fixed ports are below the ephemeral range.
@EnabledOnOs(OS.LINUX) // for loopback addresses other than 127.0.0.1
final class RunPortChoiceTest {
  @TempDir private Path directory;

  @Test
  void takesNoPortFromTheRangeThatAnotherOptionSets() throws Exception {
    try (var entrypoint = silentEntrypoint();
        var node =
            RunningNode.start(
                "--dynamic-port-range=21560-21567",
                "--entrypoint=" + entrypoint.localEndpoint(),
                "--ledger=" + directory.resolve("ledger"),
                "--bind-address=127.0.53.1",
                "--source=udp://127.0.53.1:21560",
                "--serve-repair-port=21561",
                "--votor-bind=127.0.53.1:21563",
                "--source=udp://127.0.53.1:21565")) {
      // The TVU has 21562, and repair has the last port.
      assertEquals(21564, gossip(node).node().port().localEndpoint().port());
    }
  }

  /// The range has one port each for the TVU, gossip and repair.
  @Test
  void sharesPortNumbersWithSourcesOnAnotherAddress() throws Exception {
    try (var entrypoint = silentEntrypoint();
        var node =
            RunningNode.start(
                "--dynamic-port-range=21580-21583",
                "--entrypoint=" + entrypoint.localEndpoint(),
                "--bind-address=127.0.53.1",
                "--source=udp://127.0.53.2:21580",
                "--source=udp://127.0.53.2:21581",
                "--source=udp://127.0.53.2:21582")) {
      assertEquals(21581, gossip(node).node().port().localEndpoint().port());
    }
  }

  /// With an interface, a multicast source binds the wildcard address.
  @Test
  void leavesTheirPortsToMulticastSources() throws Exception {
    try (var entrypoint = silentEntrypoint();
        var node =
            RunningNode.start(
                "--dynamic-port-range=21600-21605",
                "--entrypoint=" + entrypoint.localEndpoint(),
                "--bind-address=127.0.53.1",
                "--source=udp://239.0.53.1:21600?interface=lo",
                "--source=udp://239.0.53.1:21603?interface=lo")) {
      assertEquals(21602, gossip(node).node().port().localEndpoint().port());
    }
  }

  /// A forward target's socket binds the wildcard address, so it needs a port that no source has.
  @Test
  void forwardsFromAPortThatIsFreeOnEveryAddress() throws Exception {
    try (var entrypoint = silentEntrypoint();
        var node =
            RunningNode.start(
                "--dynamic-port-range=21590-21594",
                "--entrypoint=" + entrypoint.localEndpoint(),
                "--no-repair",
                "--bind-address=127.0.53.1",
                "--forward=127.0.53.1:9",
                "--source=udp://127.0.53.2:21592")) {
      assertEquals(21591, gossip(node).node().port().localEndpoint().port());
    }
  }

  @Test
  void leavesThePortAfterTheTvuToASource() throws Exception {
    try (var entrypoint = silentEntrypoint();
        var node =
            RunningNode.start(
                "--entrypoint=" + entrypoint.localEndpoint(),
                "--ledger=" + directory.resolve("ledger"),
                "--tvu-bind=127.0.53.1:21570",
                "--source=udp://127.0.53.1:21571")) {
      Endpoint served = Objects.requireNonNull(gossip(node).sockets().get(SocketKey.SERVE_REPAIR));
      assertNotEquals(21571, served.port());
    }
  }

  /// One port each for the TVU, gossip, repair, serve repair and two forward targets.
  @Test
  void refusesAPortRangeOnlyIfTheNodeCannotStartWithIt() throws Exception {
    try (var entrypoint = silentEntrypoint()) {
      String[] arguments = {
        "--dynamic-port-range=21550-21555",
        "--entrypoint=" + entrypoint.localEndpoint(),
        "--ledger=" + directory.resolve("ledger"),
        "--bind-address=127.0.53.1",
        "--forward=127.0.53.1:9",
        "--forward=127.0.53.1:19"
      };
      CliRun refused =
          CliRun.of(Stream.concat(Stream.of("run"), Stream.of(arguments)).toArray(String[]::new));
      assertEquals(2, refused.exitCode());
      assertTrue(refused.err().contains("the node needs 6 ports"), refused.err());

      arguments[0] = "--dynamic-port-range=21550-21556";
      try (var node = RunningNode.start(arguments)) {
        assertEquals(21551, gossip(node).node().port().localEndpoint().port());
        // The check also passes while the node holds every port of the range.
        Path file =
            Files.writeString(
                directory.resolve("vexor.toml"),
                """
            [run]
            entrypoint = "127.0.0.1:1"
            rpc = "localhost"
            bind_address = "127.0.53.1"
            dynamic_port_range = "21550-21556"
            """);
        CliRun check = CliRun.of("config", "check", file.toString());
        assertEquals(0, check.exitCode(), check.err());
      }
    }
  }
}
