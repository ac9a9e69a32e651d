package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.node.GeneratedCapture;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.CliRun;
import org.vexor.testkit.EffectOf;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Runs `vexor run` on AF_XDP in one network namespace, and sends it shreds with `vexor shreds
/// replay` from another.
///
/// The node runs on the `right` host of [VirtualHosts], whose interface is `v0`, and the sender on
/// the `left` one. The node is ready once it has logged its `driver` line, and then prints one line
/// to standard output for each completed block.
@RequiresRoot
final class RunOnXdpTest {
  private static final int SLOTS = 40;

  @TempDir private Path tempDirectory;

  @Test
  void completesBlocksAndReportsAfXdp() throws Exception {
    GeneratedCapture capture =
        GeneratedCapture.write(tempDirectory.resolve("generated.bin"), SLOTS);
    try (VirtualHosts hosts = VirtualHosts.create("vxrun");
        VexorProcess node = startNode(hosts, capture)) {
      node.awaitErr(line -> line.startsWith("  driver "));
      assertEquals("TVU started with AF_XDP acceleration", node.err().getFirst());
      assertTrue(node.err().contains("  interface     v0, queue 0"), node.err().toString());
      replay(hosts, capture, "20000");
      node.await(() -> node.out().size() == SLOTS);
      JsonNode status = status();
      assertEquals("ready", component(status, "AF_XDP").path("state").asText());
      assertEquals("ready", component(status, "TVU").path("state").asText());
      JsonNode engine = status.path("engine");
      assertEquals("AF_XDP", engine.path("backend").asText());
      assertEquals("v0", engine.path("device").path("interface").asText());
      assertEquals(capture.shreds(), engine.path("totals").path("received_packets").asLong());
      node.terminate();
      String summary = node.awaitErr(line -> line.startsWith("datagrams "));
      assertTrue(summary.startsWith("datagrams " + capture.shreds() + " = "), summary);
      assertTrue(summary.endsWith("+ dropped 0"), summary);
      node.awaitErr(("blocks complete " + SLOTS + ", slots abandoned 0")::equals);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--enable-masque, --masque-proxy-host",
    "--report-to=ftp://127.0.0.1, --report-to",
    "--metrics=99999, --metrics"
  })
  void aUsageErrorEndsTheCommandBeforeXdpIsAttached(String option, String named) throws Exception {
    try (VirtualHosts hosts = VirtualHosts.create("vxrun");
        VexorProcess node =
            VexorProcess.startWithWrapper(
                List.of("ip", "netns", "exec", hosts.right().namespace()),
                "run",
                "--shred-version=1",
                "--leader=" + "1".repeat(31) + "2",
                option)) {
      assertEquals(2, node.awaitExit());
      node.awaitErr(line -> line.contains(named));
      assertFalse(node.err().toString().contains("TVU started"), node.err().toString());
    }
  }

  /// Sends at full speed to a JVM that has just started and may therefore drop datagrams. Every
  /// datagram must be counted as either received or dropped.
  @Test
  void everyDatagramSentAtFullSpeedIsAccountedFor() throws Exception {
    GeneratedCapture capture =
        GeneratedCapture.write(tempDirectory.resolve("generated.bin"), 2 * SLOTS);
    try (VirtualHosts hosts = VirtualHosts.create("vxrun");
        VexorProcess node = startNode(hosts, capture)) {
      node.awaitErr(line -> line.startsWith("  driver "));
      replay(hosts, capture, "0");
      node.await(() -> receivedOrDroppedCount() == capture.shreds());
      node.terminate();
      long received = firstLoggedNumber("datagrams (\\d+) = .*", node).orElseThrow();
      // The "lost before that" line of the shutdown summary counts the datagrams that were dropped
      // before they reached the TVU.
      long dropped = firstLoggedNumber("lost before that: (\\d+) .*", node).orElse(0);
      assertEquals(capture.shreds(), received + dropped, node.err().toString());
    }
  }

  /// The burst comes from one sender, and is 200 ms at the protocol's limit.
  @ParameterizedTest
  @ValueSource(strings = {"auto", "dedicated"})
  void aServerWith64CpusAndQueuesLosesNothingInAPause(String threads) throws Exception {
    int slots =
        (int)
            Math.ceilDiv(
                30_000, GeneratedCapture.write(tempDirectory.resolve("one.bin"), 1).shreds());
    GeneratedCapture capture =
        GeneratedCapture.write(tempDirectory.resolve("generated.bin"), slots);
    try (var hosts = VirtualHosts.create("vxrun", VirtualHosts.Options.standard().withQueues(64));
        var node =
            VexorProcess.startWithWrapper(
                List.of(
                    "ip",
                    "netns",
                    "exec",
                    hosts.right().namespace(),
                    "env",
                    "_JAVA_OPTIONS=-XX:ActiveProcessorCount=64 -Xmx2g"),
                "run",
                "--shred-version=" + GeneratedCapture.VERSION,
                "--leader=" + capture.leader(),
                "--threads=" + threads,
                "--status-socket=none")) {
      node.awaitErr("TVU started with AF_XDP acceleration"::equals);
      hosts.left().run("ping", "-c1", hosts.right().ipv4());
      hosts.right().run("kill", "-STOP", Long.toString(node.pid()));
      try {
        replay(hosts, capture, "50000");
      } finally {
        hosts.right().run("kill", "-CONT", Long.toString(node.pid()));
      }
      node.await(() -> node.out().size() == slots);
      node.terminate();
      String summary = node.awaitErr(line -> line.startsWith("datagrams "));
      assertTrue(summary.endsWith("+ dropped 0"), summary);
      assertEquals(
          List.of(),
          node.err().stream().filter(line -> line.startsWith("lost before that")).toList());
    }
  }

  /// Returns the number of datagrams that the node has received or dropped.
  private long receivedOrDroppedCount() {
    try {
      JsonNode engine = status().path("engine");
      long dropped = engine.path("drops").valueStream().mapToLong(JsonNode::asLong).sum();
      return engine.path("totals").path("received_packets").asLong() + dropped;
    } catch (Exception e) {
      throw new AssertionError("no status", e);
    }
  }

  private static OptionalLong firstLoggedNumber(String pattern, VexorProcess node) {
    return node.err().stream()
        .map(Pattern.compile(pattern)::matcher)
        .filter(Matcher::matches)
        .mapToLong(matcher -> Long.parseLong(matcher.group(1)))
        .findFirst();
  }

  @Test
  void reportsTheLossAndRecoveryOfTheInterface() throws Exception {
    GeneratedCapture capture =
        GeneratedCapture.write(tempDirectory.resolve("generated.bin"), SLOTS);
    try (VirtualHosts hosts = VirtualHosts.create("vxrun");
        VexorProcess node = startNode(hosts, capture)) {
      node.awaitErr(line -> line.startsWith("  driver "));
      hosts.right().ip("link", "set", "v0", "down");
      String fallbackLine = node.awaitErr(line -> line.startsWith("TVU now on "));
      assertTrue(fallbackLine.contains("not AF_XDP, interface v0 is down"), fallbackLine);
      JsonNode status = status();
      assertEquals("off", component(status, "AF_XDP").path("state").asText());
      assertEquals("interface v0 is down", component(status, "AF_XDP").path("why").asText());
      assertEquals("degraded", component(status, "TVU").path("state").asText());
      hosts.right().ip("link", "set", "v0", "up");
      node.awaitErr(line -> line.startsWith("TVU now on AF_XDP"));
      assertEquals("ready", component(status(), "TVU").path("state").asText());
      replay(hosts, capture, "20000");
      node.await(() -> node.out().size() == SLOTS);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"af_xdp", "udp"})
  void parallelThreadsCompleteBlocksAndForwardThroughTheActiveBackend(String backend)
      throws Exception {
    GeneratedCapture capture = GeneratedCapture.write(tempDirectory.resolve("generated.bin"), 4);
    try (var hosts = VirtualHosts.create("vxrun", VirtualHosts.Options.standard().withQueues(2))) {
      // The forwarding target does not exist, so give it a static neighbor entry.
      hosts.right().ip("neigh", "add", "10.77.0.9", "lladdr", "02:00:00:00:00:09", "dev", "v0");
      try (var node =
          VexorProcess.startWithWrapper(
              List.of("ip", "netns", "exec", hosts.right().namespace()),
              "run",
              "--shred-version=" + GeneratedCapture.VERSION,
              "--leader=" + capture.leader(),
              "--backend=" + backend,
              "--receive-threads=2",
              "--verify-threads=2",
              "--forward=10.77.0.9:9",
              "--status-socket=none")) {
        node.awaitErr(line -> line.startsWith("  driver "));
        replay(hosts, capture, "2000");
        node.await(() -> node.out().size() == 4);
        node.await(
            () ->
                Long.parseLong(
                        hosts.right().run("cat", "/sys/class/net/v0/statistics/tx_packets").strip())
                    >= capture.shreds() / 2);
        // The pattern matches if OutDatagrams, the fourth UDP counter, is below 10. That is the
        // case only if the forwarded shreds bypassed the kernel's UDP stack.
        boolean kernelSentFewDatagrams =
            Pattern.compile("(?m)^Udp: \\d+ \\d+ \\d+ \\d ")
                .matcher(hosts.right().run("cat", "/proc/net/snmp"))
                .find();
        assertEquals(backend.equals("af_xdp"), kernelSentFewDatagrams);
      }
    }
  }

  /// By default the node would use all queues of `v0`, which has the default route.
  @Test
  @EffectOf({"run --interface", "run --queues", "run --xdp-mode", "run --xdp-confirm"})
  void attachesAsConfiguredAndDetachesWithoutAConfirmation() throws Exception {
    try (VirtualHosts hosts = VirtualHosts.create("vxrun")) {
      VirtualHosts.Host host = hosts.right();
      host.ip("route", "replace", "default", "via", hosts.left().ipv4());
      host.ip("link add w0 numrxqueues 2 numtxqueues 2 type veth peer name w1".split(" ", -1));
      host.ip("address", "add", "10.78.0.1/24", "dev", "w0");
      host.ip("link", "set", "w0", "up");
      host.ip("link", "set", "w1", "up");
      host.awaitRunning("w0");
      try (var node =
          VexorProcess.startWithWrapper(
              List.of("ip", "netns", "exec", host.namespace()),
              "run",
              "--shred-version=1",
              "--status-socket=none",
              "--events=-",
              "--backend=af_xdp",
              "--interface=w0",
              "--queues=1-1",
              "--xdp-mode=generic",
              "--xdp-confirm=1")) {
        node.await(() -> node.out().toString().contains("not confirmed within 1 s"));

        JsonNode device = new ObjectMapper().readTree(node.out().getFirst()).path("device");
        assertEquals("w0", device.path("interface").asText());
        assertEquals("[1]", device.path("queues").toString());
        assertEquals("generic", device.path("mode_asked").asText());
        assertEquals("generic, copy", device.path("mode_obtained").asText());
      }
    }
  }

  private VexorProcess startNode(VirtualHosts hosts, GeneratedCapture capture) throws Exception {
    Files.createDirectory(
        statusSocket().getParent(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    return VexorProcess.startWithWrapper(
        List.of("ip", "netns", "exec", hosts.right().namespace()),
        "run",
        "--shred-version",
        Integer.toString(GeneratedCapture.VERSION),
        "--leader",
        capture.leader(),
        "--tvu-bind",
        hosts.right().ipv4() + ":9004",
        "--threads",
        "dedicated",
        "--status-socket",
        statusSocket().toString());
  }

  private Path statusSocket() {
    return tempDirectory.resolve("private").resolve("status.sock");
  }

  /// Sends the capture to the node from the other namespace, on the calling thread.
  ///
  /// @param rate the value of `--rate`; `0` sends at full speed
  private static void replay(VirtualHosts hosts, GeneratedCapture capture, String rate) {
    try (var _ = NetworkNamespace.enter(hosts.left().path())) {
      String tvuAddress = hosts.right().ipv4() + ":9004";
      String file = capture.file().toString();
      CliRun run = CliRun.of("shreds", "replay", file, "--to", tvuAddress, "--rate", rate);
      assertEquals(0, run.exitCode(), run.err());
    }
  }

  private JsonNode status() throws Exception {
    CliRun run = CliRun.of("status", "--json", "--socket", statusSocket().toString());
    assertEquals(0, run.exitCode(), run.err());
    return new ObjectMapper().readTree(run.out());
  }

  private static JsonNode component(JsonNode status, String name) {
    return status
        .path("components")
        .valueStream()
        .filter(row -> row.path("component").asText().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /// Attaching resets many NICs, so the node starts on its fallback.
  @Test
  void asksForConfirmationWhileTheLinkHasNoCarrier() throws Exception {
    try (VirtualHosts hosts = VirtualHosts.create("vxrun")) {
      hosts.left().ip("link", "set", "v0", "down");
      try (var node =
          VexorProcess.startWithWrapper(
              List.of("ip", "netns", "exec", hosts.right().namespace()),
              "run",
              "--shred-version=1",
              "--interface=v0",
              "--xdp-confirm=600",
              "--status-socket=none")) {
        node.awaitErr(line -> line.contains("press Enter within 600 s"));
      }
    }
  }

  @Test
  void genericModeLogsHowToRestoreLro() throws Exception {
    try (VirtualHosts hosts = VirtualHosts.create("vxrun")) {
      hosts
          .right()
          .run(
              "sh",
              "-c",
              "ip link add name m0 link v0 up type macvlan; ethtool -K m0 lro on || true");
      try (var node =
          VexorProcess.startWithWrapper(
              List.of("ip", "netns", "exec", hosts.right().namespace()),
              "run",
              "--shred-version=1",
              "--interface=m0",
              "--backend=af_xdp",
              "--status-socket=none")) {
        node.awaitErr(line -> line.endsWith("ethtool -K m0 rx-lro on"));
      }
    }
  }
}
