package org.vexor.node.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.CliRun;
import org.vexor.testkit.EffectOf;

final class DoctorCommandTest {
  /// The identifiers (topics) of the checks that the JSON output must contain. Scripts rely on
  /// them, so they must not change.
  private static final List<String> TOPICS =
      List.of(
          "capabilities",
          "java_launcher",
          "container",
          "kernel",
          "af_xdp_socket",
          "bpf_program",
          "io_uring",
          "seccomp",
          "lockdown",
          "io_uring_disabled",
          "unprivileged_bpf_disabled",
          "bpf_jit_enable",
          "rmem_max",
          "memlock",
          "huge_pages",
          "cpu",
          "link",
          "driver",
          "xdp_program",
          "mtu",
          "queues",
          "rss",
          "offloads");

  /// Returns the first finding of the check named `topic` in the output of `vexor doctor --json`.
  static Optional<JsonNode> findByTopic(JsonNode diagnosis, String topic) {
    return StreamSupport.stream(diagnosis.path("findings").spliterator(), false)
        .filter(finding -> finding.path("topic").asText().equals(topic))
        .findFirst();
  }

  @Test
  void jsonHasEveryTopicAndTheSameBackendAsTheTextOutput() throws Exception {
    CliRun run = CliRun.of("doctor", "--json", "--interface", "lo");
    assertEquals("", run.err());
    JsonNode json = new ObjectMapper().readTree(run.out());
    for (String topic : TOPICS) {
      JsonNode finding = findByTopic(json, topic).orElseThrow(() -> new AssertionError(topic));
      assertTrue(
          Set.of("ok", "warn", "problem", "unknown").contains(finding.path("state").asText()));
      assertTrue(!finding.path("fact").asText().isEmpty(), topic);
    }
    // "best" is true if AF_XDP would be chosen, but sockets are the default on this interface.
    assertFalse(json.path("best").asBoolean());
    assertEquals(0, run.exitCode());
    assertEquals(1, CliRun.of("doctor", "--interface", "lo", "--xdp-mode", "native").exitCode());
    String backend = json.path("backend").asText();
    assertTrue(json.path("attempts").size() >= 2, run.out());
    String text = CliRun.of("doctor", "--interface", "lo").out();
    assertTrue(text.lines().anyMatch(line -> line.matches("  chosen +" + backend + " .*")), text);
  }

  @Test
  @EffectOf("doctor --fix-script")
  void fixScriptIsValidShell(@TempDir Path directory) throws Exception {
    CliRun run = CliRun.of("doctor", "--fix-script");
    assertTrue(run.out().startsWith("#!/bin/sh\n"), run.out());
    assertTrue(run.out().endsWith("\nexit $failed\n"), run.out());
    assertEquals("", run.err());
    Path script = Files.writeString(directory.resolve("fix.sh"), run.out());
    Process syntaxCheck = new ProcessBuilder("sh", "-n", script.toString()).inheritIO().start();
    assertEquals(0, syntaxCheck.waitFor());
  }

  @Test
  void reportsAMissingInterface() throws Exception {
    CliRun run = CliRun.of("doctor", "--json", "--interface", "gone7");
    assertEquals(1, run.exitCode());
    JsonNode finding =
        findByTopic(new ObjectMapper().readTree(run.out()), "interface").orElseThrow();
    assertEquals("interface gone7 does not exist", finding.path("fact").asText());
  }

  @Test
  void diagnosesAProxyInsteadOfThisHost() throws Exception {
    CliRun text = CliRun.of("doctor", "--proxy", "nobody.invalid", "--http-versions", "3,2");
    assertEquals(1, text.exitCode(), text.err());
    assertTrue(text.out().startsWith("proxy nobody.invalid\n  problem  dns "), text.out());
    assertTrue(text.out().contains("  not used HTTP/2 "), text.out());
    assertTrue(text.out().endsWith("\nresult: the proxy check found a problem\n"), text.out());
    CliRun run = CliRun.of("doctor", "--proxy", "nobody.invalid", "--http-versions", "3", "--json");
    JsonNode json = new ObjectMapper().readTree(run.out());
    assertTrue(!json.path("best").asBoolean() && json.path("http").isNull());
    // "obstacle" is the topic of the check that failed for an HTTP version.
    assertEquals("dns", json.path("versions").path(0).path("obstacle").asText());
    assertEquals("problem", findByTopic(json, "dns").orElseThrow().path("state").asText());
  }

  @Test
  void invalidArgumentsGiveOneErrorLine() {
    for (String[] invalidArguments :
        List.of(
            new String[] {"doctor", "--echo", "127.0.0.1:7"},
            new String[] {"doctor", "--proxy", "127.0.0.1:9", "--echo", "nowhere"},
            new String[] {"doctor", "--proxy", "127.0.0.1:9", "--fix-script"},
            new String[] {"doctor", "--json", "--fix-script"},
            new String[] {"doctor", "--tvu-bind", "nowhere"},
            new String[] {"doctor", "--backend", "carrier-pigeon"})) {
      CliRun run = CliRun.of(invalidArguments);
      assertEquals(2, run.exitCode(), run.err());
      assertEquals(1, run.errLines().size(), run.err());
      assertEquals("", run.out());
    }
  }
}
