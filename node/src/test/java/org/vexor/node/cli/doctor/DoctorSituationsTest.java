package org.vexor.node.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.node.Main;
import org.vexor.testkit.net.RequiresRoot;

/// Tests `vexor doctor --json` in processes that lack capabilities or run under a seccomp filter.
@RequiresRoot
final class DoctorSituationsTest {
  /// Runs `vexor doctor --json --interface lo` in a new process and returns its parsed output.
  ///
  /// @param wrappers the command line that precedes `java`, such as `setpriv` with its options
  /// @param mainClass the name of the class to run
  /// @param mainArguments the arguments that precede `doctor`
  private static JsonNode doctor(List<String> wrappers, String mainClass, String... mainArguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(wrappers);
    command.addAll(
        List.of(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "-Dvexor.script=vexor",
            "-cp",
            System.getProperty("java.class.path", ""),
            mainClass));
    command.addAll(Arrays.asList(mainArguments));
    command.addAll(List.of("doctor", "--json", "--interface", "lo", "--xdp-mode", "generic"));
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    int exitCode = process.waitFor();
    assertTrue(exitCode == 0 || exitCode == 1, "exit code " + exitCode + ": " + out);
    return new ObjectMapper().readTree(out);
  }

  /// Returns the state, such as `ok` or `problem`, that the check named `topic` reported.
  private static String state(JsonNode diagnosis, String topic) {
    return DoctorCommandTest.findByTopic(diagnosis, topic).orElseThrow().path("state").asText();
  }

  /// Returns the text that says what the check named `topic` observed.
  private static String fact(JsonNode diagnosis, String topic) {
    return DoctorCommandTest.findByTopic(diagnosis, topic).orElseThrow().path("fact").asText();
  }

  /// Returns the entry of the most preferred packet backend. Its field `open` says whether the
  /// backend is available.
  private static JsonNode firstBackendAttempt(JsonNode diagnosis) {
    return diagnosis.path("attempts").path(0);
  }

  @Test
  void aMissingNetRawOrIpcLockCapabilityIsReportedAndDisablesAfXdp() throws Exception {
    for (String capability : List.of("net_raw", "ipc_lock")) {
      JsonNode diagnosis =
          doctor(
              List.of("prlimit", "--memlock=65536", "setpriv", "--bounding-set=-" + capability),
              Main.class.getName());
      // Only CAP_IPC_LOCK lifts the 64 KiB memlock limit, so its absence is reported by the memlock
      // check instead of the capabilities check.
      boolean isMemlockCase = capability.equals("ipc_lock");
      assertEquals(isMemlockCase ? "ok" : "problem", state(diagnosis, "capabilities"));
      assertEquals(isMemlockCase ? "problem" : "ok", state(diagnosis, "memlock"));
      assertEquals("AF_XDP", firstBackendAttempt(diagnosis).path("backend").asText());
      assertFalse(firstBackendAttempt(diagnosis).path("open").asBoolean(), diagnosis::toString);
      String outcome = firstBackendAttempt(diagnosis).path("outcome").asText();
      assertTrue(outcome.contains(isMemlockCase ? "CAP_IPC_LOCK" : "lacks CAP_NET_RAW"), outcome);
      assertFalse(firstBackendAttempt(diagnosis).path("remedy").asText().isEmpty());
    }
  }

  @Test
  void aProcessWithoutAnyCapabilityGetsACommandToPaste() throws Exception {
    // Run as root without capabilities rather than as an unprivileged user, who might be unable to
    // read the test's class path.
    JsonNode diagnosis =
        doctor(List.of("setpriv", "--securebits=+noroot", "--inh-caps=-all"), Main.class.getName());
    JsonNode finding = DoctorCommandTest.findByTopic(diagnosis, "capabilities").orElseThrow();
    assertEquals(
        "AF_XDP cannot be used: missing CAP_NET_RAW, CAP_NET_ADMIN, CAP_BPF",
        finding.path("meaning").asText());
    JsonNode remedy = finding.path("remedies").path(0);
    // The fix grants the capabilities to a private copy of setpriv (mode 0500), not to `java`.
    assertEquals("command", remedy.path("kind").asText());
    assertTrue(remedy.path("paste").asText().contains("setcap "), remedy::toString);
    assertTrue(remedy.path("undo").asText().contains("rm -f "), remedy::toString);
    assertTrue(remedy.path("paste").asText().contains("-m 0500"), remedy::toString);
    assertFalse(remedy.path("paste").asText().contains("java"), remedy::toString);
  }

  @Test
  void aSeccompErrnoIsDistinguishedFromAMissingCapability() throws Exception {
    // bpf() fails with EPERM (1), and io_uring_setup() with ENOSYS (38).
    JsonNode diagnosis =
        doctor(List.of(), SeccompLauncher.class.getName(), "BPF=1,IO_URING_SETUP=38");
    assertEquals("ok", state(diagnosis, "capabilities"));
    assertEquals("problem", state(diagnosis, "seccomp"));
    String fact = fact(diagnosis, "seccomp");
    assertTrue(fact.contains("bpf() failed: EPERM although"), fact);
    assertTrue(fact.contains("io_uring_setup() failed: ENOSYS"), fact);
    assertEquals("problem", state(diagnosis, "bpf_program"));
    assertEquals("problem", state(diagnosis, "io_uring"));
    assertEquals("UDP", diagnosis.path("backend").asText());
  }

  @Test
  void aSeccompFilterThatKillsIsReportedWithoutKillingTheDoctor() throws Exception {
    // The probing child process selects another collector, so it must not inherit this one.
    List<String> wrappers = List.of("env", "JAVA_TOOL_OPTIONS=-XX:+UseG1GC");
    JsonNode diagnosis =
        doctor(wrappers, SeccompLauncher.class.getName(), "BPF=kill,IO_URING_ENTER=kill");
    String fact = fact(diagnosis, "seccomp");
    assertTrue(fact.contains("kills the process for bpf() (SIGSYS)"), fact);
    assertTrue(fact.contains("kills the process for io_uring_enter() (SIGSYS)"), fact);
    assertEquals("UDP", diagnosis.path("backend").asText());
  }
}
