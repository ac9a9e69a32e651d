package org.vexor.packet.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.linux.host.ContainerSigns;
import org.vexor.linux.host.HostFiles;
import org.vexor.linux.host.KernelVersion;
import org.vexor.linux.process.FileCapabilities;
import org.vexor.linux.process.ProcessStatus;
import org.vexor.linux.process.ProcessStatus.Seccomp;
import org.vexor.linux.process.ResourceLimit;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.probe.AsRoot;
import org.vexor.packet.probe.HostEnvironment;
import org.vexor.packet.probe.JavaLauncher;
import org.vexor.packet.probe.Privileges;

/// Tests the findings for simulated hosts and processes.
final class HostFindingsTest {
  /// A capability mask with all bits set.
  private static final long ALL_CAPABILITIES = -1;

  /// The capability mask of CAP_NET_ADMIN (bit 12), CAP_NET_RAW (bit 13) and CAP_BPF (bit 39).
  private static final long NET_RAW_ADMIN_BPF = 1L << 12 | 1L << 13 | 1L << 39;

  private static final long MEBIBYTE = 1 << 20;

  private static final long HEAP_BYTES = 2048 * MEBIBYTE;
  private static final EngineOptions ENGINE = EngineOptions.DEFAULT.withFrames(16_384, 1024);

  @TempDir private Path fileSystemRoot;
  private String kernel = "5.15.0";

  private void write(String path, String text) throws IOException {
    Path file = fileSystemRoot.resolve(path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  /// Returns the environment of a process of user 1000 outside any container, with an 8 MiB locked
  /// memory limit. Host files are read from the temporary directory.
  private HostEnvironment hostEnvironment(ProcessStatus status, JavaLauncher java) {
    return new HostEnvironment(
        new HostFiles(fileSystemRoot),
        new Privileges(
            status,
            1000,
            new ContainerSigns(List.of(), Optional.of(false)),
            new ResourceLimit(8 * MEBIBYTE, 8 * MEBIBYTE),
            KernelVersion.parse(kernel)),
        Optional.of(java),
        AsRoot.SUDO);
  }

  /// Returns the status of a process with the given effective and permitted capability mask, no
  /// ambient capabilities, a full bounding set, no seccomp filter and without NoNewPrivs.
  private static ProcessStatus status(long effective) {
    return new ProcessStatus(effective, effective, 0, ALL_CAPABILITIES, Seccomp.OFF, false);
  }

  /// Returns a `java` executable with these file capabilities, on a file system without nosuid.
  private static JavaLauncher java(
      Optional<FileCapabilities> capabilities, boolean isLibjliFindable) {
    return new JavaLauncher(Path.of("/opt/jdk/bin/java"), capabilities, false, isLibjliFindable);
  }

  private static Finding find(List<Finding> findings, String topic) {
    return findings.stream()
        .filter(finding -> finding.topic().equals(topic))
        .findFirst()
        .orElseThrow();
  }

  /// Runs the kernel checks for a process that has only CAP_NET_RAW (bit 13), and returns the
  /// finding with this topic.
  private Finding kernelFinding(String topic) {
    return find(
        new KernelFindings(hostEnvironment(status(1L << 13), java(Optional.empty(), true))).all(),
        topic);
  }

  /// Returns the locked memory finding for a process that has this capability mask and needs to
  /// lock 40 MiB.
  private Finding memlockFinding(long effective) {
    HostEnvironment environment = hostEnvironment(status(effective), java(Optional.empty(), true));
    return find(
        new MemoryFindings(
                environment,
                ENGINE,
                List.of(),
                HEAP_BYTES,
                new PrivilegeFindings(environment).remedies())
            .all(),
        "memlock");
  }

  private Finding privilegeFinding(ProcessStatus status, JavaLauncher java, String topic) {
    return find(new PrivilegeFindings(hostEnvironment(status, java)).all(), topic);
  }

  @Test
  void suggestsReversibleFixesForBadSysctls() throws IOException {
    write("proc/sys/kernel/io_uring_disabled", "2\n");
    write("proc/sys/net/core/bpf_jit_enable", "0\n");
    write("proc/sys/net/core/rmem_max", "212992\n");
    Finding uring = kernelFinding("io_uring_disabled");
    assertEquals(State.PROBLEM, uring.state());
    assertEquals("kernel.io_uring_disabled=2", uring.fact());
    assertEquals("sysctl -w kernel.io_uring_disabled=0", uring.remedies().getFirst().text());
    assertEquals(
        Optional.of("sysctl -w kernel.io_uring_disabled=2"), uring.remedies().getFirst().undo());
    assertEquals(State.WARN, kernelFinding("bpf_jit_enable").state());
    assertEquals(State.WARN, kernelFinding("rmem_max").state());
    assertEquals(
        "sysctl -w net.core.rmem_max=33554432",
        kernelFinding("rmem_max").remedies().getFirst().text());
    write("proc/sys/kernel/io_uring_disabled", "1\n");
    assertTrue(kernelFinding("io_uring_disabled").meaning().contains("CAP_SYS_ADMIN"));
  }

  @Test
  void handlesAbsentSysctlsAndOldKernels() {
    assertEquals(State.UNKNOWN, kernelFinding("bpf_jit_enable").state());
    assertEquals(State.OK, kernelFinding("io_uring_disabled").state());
    assertEquals(State.OK, kernelFinding("unprivileged_bpf_disabled").state());
    assertEquals("Linux 5.15.0", kernelFinding("kernel").fact());
    assertEquals(State.WARN, kernelFinding("kernel").state());
  }

  @Test
  void memlockLimitMattersOnlyWithoutCapIpcLock() {
    assertEquals(State.OK, memlockFinding(ALL_CAPABILITIES).state());
    Finding lowLimit = memlockFinding(NET_RAW_ADMIN_BPF);
    assertEquals(State.PROBLEM, lowLimit.state());
    assertEquals("locked memory limit: 8 MiB", lowLimit.fact());
    assertTrue(lowLimit.remedies().getFirst().text().contains("+ipc_lock"), lowLimit::toString);
    assertEquals(
        "apply the fix for 'capabilities', which includes CAP_IPC_LOCK",
        memlockFinding(0).remedies().getFirst().text(),
        "the same command must not be suggested twice");
  }

  /// The UMEM has 40 MiB, or 88 MiB with long rings. Six pages are in use.
  @ParameterizedTest
  @CsvSource({"5.15.0, 26", "6.4.0, 50"})
  void hugePageFixFitsAPrivilegedNodeAndAddsToPagesInUse(String version, int pages)
      throws IOException {
    kernel = version;
    write("sys/kernel/mm/hugepages/hugepages-2048kB/nr_hugepages", "10\n");
    write("sys/kernel/mm/hugepages/hugepages-2048kB/free_hugepages", "4\n");
    HostEnvironment environment = hostEnvironment(status(0), java(Optional.empty(), true));
    List<Finding> findings =
        new MemoryFindings(environment, ENGINE, List.of(), HEAP_BYTES, List.of()).all();
    // With its own limit, this process would have short rings.
    assertTrue(find(findings, "memlock").meaning().contains("needs 40 MiB"));
    Finding result = find(findings, "huge_pages");
    assertEquals(State.WARN, result.state());
    assertEquals("sysctl -w vm.nr_hugepages=" + pages, result.remedies().getFirst().text());
  }

  @Test
  void reportsMissingCapabilitiesWithFixes() {
    // Bit 13 is CAP_NET_RAW.
    Finding result =
        privilegeFinding(status(1L << 13), java(Optional.empty(), false), "capabilities");
    assertEquals(State.PROBLEM, result.state());
    assertEquals("AF_XDP cannot be used: missing CAP_NET_ADMIN, CAP_BPF", result.meaning());
    assertEquals(
        List.of(Remedy.Kind.PREFIX, Remedy.Kind.ADVICE),
        result.remedies().stream().map(Remedy::kind).toList());
  }

  @Test
  void reportsFileCapabilitiesOnJava() {
    FileCapabilities allFileCapabilities = new FileCapabilities(ALL_CAPABILITIES, 0, true);
    Finding unstartable =
        privilegeFinding(
            status(ALL_CAPABILITIES),
            java(Optional.of(allFileCapabilities), false),
            "java_launcher");
    assertEquals(State.PROBLEM, unstartable.state());
    assertTrue(unstartable.meaning().contains("libjli.so"), unstartable.meaning());
    assertTrue(
        unstartable.remedies().getFirst().text().startsWith("setcap -r "), unstartable::toString);
    assertEquals(
        State.WARN,
        privilegeFinding(
                status(ALL_CAPABILITIES),
                java(Optional.of(allFileCapabilities), true),
                "java_launcher")
            .state());
    Finding ignored =
        privilegeFinding(status(0), java(Optional.of(allFileCapabilities), true), "java_launcher");
    assertEquals(State.PROBLEM, ignored.state());
    assertTrue(ignored.meaning().contains("did not receive them"), ignored.meaning());
  }

  @Test
  void doesNotSuggestFileCapabilitiesUnderNoNewPrivs() {
    // A process without capabilities, with a full bounding set and with NoNewPrivs set.
    ProcessStatus restricted = new ProcessStatus(0, 0, 0, ALL_CAPABILITIES, Seccomp.OFF, true);
    Finding result = privilegeFinding(restricted, java(Optional.empty(), true), "capabilities");
    assertEquals(Remedy.Kind.PREFIX, result.remedies().getFirst().kind());
    assertEquals(
        State.PROBLEM,
        privilegeFinding(restricted, java(Optional.empty(), true), "no_new_privileges").state());
  }
}
