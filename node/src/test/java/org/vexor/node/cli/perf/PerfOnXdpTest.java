package org.vexor.node.cli.perf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.linux.process.Affinity;
import org.vexor.node.VexorProcess;
import org.vexor.testkit.Await;
import org.vexor.testkit.EffectOf;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Runs `vexor perf` between two network namespaces.
@RequiresRoot
final class PerfOnXdpTest {
  private static final String SEND = "send --seconds=0.3 --warm-up=0.2 --rate=500 ";

  private static VexorProcess start(VirtualHosts.Host host, String arguments) throws IOException {
    return VexorProcess.startWithWrapper(
        List.of("ip", "netns", "exec", host.namespace()), ("perf " + arguments).split(" ", -1));
  }

  private static VexorProcess startReceiver(VirtualHosts hosts, String options) throws IOException {
    VexorProcess receiver = start(hosts.right(), "receive --listen=0.0.0.0:9000 " + options);
    receiver.awaitErr(line -> line.startsWith("listening on"));
    return receiver;
  }

  private static VexorProcess startSender(VirtualHosts hosts, String options) throws IOException {
    return start(hosts.left(), SEND + hosts.right().ipv4() + ":9000 " + options);
  }

  @Test
  void afXdpIsMeasuredAfterTheLinkWasDown() throws Exception {
    try (var hosts = VirtualHosts.create("vxperf");
        var receiver = startReceiver(hosts, "--json --xdp-mode=native");
        var sender = startSender(hosts, "--json")) {
      receiver.await(() -> hosts.right().ip("link", "show", "v0").contains("prog/xdp"));
      String _ = hosts.left().ip("link", "set", "v0", "down");
      Thread.sleep(2000);
      String _ = hosts.left().ip("link", "set", "v0", "up");
      assertEquals(0, sender.awaitExit(), sender.err()::toString);
      assertEquals(0, receiver.awaitExit(), receiver.err()::toString);
      assertEquals(3, receiver.out().size());
      JsonNode xdp = new ObjectMapper().readTree(receiver.out().getLast());
      assertTrue(
          xdp.path("received").asLong() > xdp.required("received_through_kernel").asLong(),
          xdp::toString);
      // The outage can overlap that last measurement.
      for (String line : receiver.out().subList(0, 2)) {
        JsonNode round = new ObjectMapper().readTree(line);
        assertTrue(round.path("received").asLong() > 0, line);
        assertEquals(0, round.path("lost").path("unexplained").asLong(), line);
      }
    }
  }

  @Test
  @EffectOf({
    "perf receive --backend",
    "perf receive --xdp-mode",
    "perf receive --queues",
    "perf receive --xdp-confirm",
    "perf receive --cpus",
    "perf receive --busy-poll",
    "perf send --xdp-mode",
    "perf send --queues",
    "perf send --xdp-confirm",
    "perf send --cpus",
    "perf send --busy-poll"
  })
  void appliesTheXdpOptions() throws Exception {
    int cpu = Affinity.get().nextSetBit(0);
    String options =
        "--json --backend=af_xdp --xdp-mode=generic --queues=1 --xdp-confirm=600 --busy-poll=20 --cpus="
            + cpu;
    try (var hosts = VirtualHosts.create("vxperf", VirtualHosts.Options.standard().withQueues(2));
        var receiver = startReceiver(hosts, options);
        var sender = startSender(hosts, options)) {
      Await.until("pinned threads", () -> isPinned(receiver, cpu) && isPinned(sender, cpu));
      for (VexorProcess side : List.of(receiver, sender)) {
        assertEquals(0, side.awaitExit(), side.err()::toString);
        side.awaitErr(line -> line.startsWith("press Enter within 600 s"));
        assertEquals(1, side.out().size());
        JsonNode round = new ObjectMapper().readTree(side.out().getFirst());
        assertTrue(round.path("mode").asText().contains("generic"), round::toString);
        assertEquals("0", round.path("queues").asText());
        assertEquals(20, round.path("busy_poll_micros").asInt());
      }
    }
  }

  private static boolean isPinned(VexorProcess process, int cpu) {
    try (var tasks = Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/task"))) {
      for (Path task : tasks) {
        if (Files.readAllLines(task.resolve("status"))
            .containsAll(List.of("Name:\tperf-0", "Cpus_allowed_list:\t" + cpu))) {
          return true;
        }
      }
      return false;
    } catch (IOException _) {
      return false; // A thread exited during the scan.
    }
  }

  @Test
  @EffectOf({"perf receive --interface", "perf send --interface"})
  void reportsWhyAfXdpIsUnavailable() throws Exception {
    try (var hosts = VirtualHosts.create("vxperf");
        var receiver = startReceiver(hosts, "--backend=af_xdp --interface=absent0");
        var sender = startSender(hosts, "--interface=absent1")) {
      sender.awaitErr(line -> line.contains("interface absent1 does not exist"));
      assertEquals(1, receiver.awaitExit());
      assertTrue(receiver.out().getFirst().contains("interface absent0 does not exist"));
      assertTrue(receiver.out().getLast().startsWith("  fix: "));
    }
  }
}
