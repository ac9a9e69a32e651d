package org.vexor.packet.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.host.ContainerSigns;
import org.vexor.linux.host.HostFiles;
import org.vexor.linux.host.KernelVersion;
import org.vexor.linux.process.Capability;
import org.vexor.linux.process.ProcessStatus;
import org.vexor.linux.process.ProcessStatus.Seccomp;
import org.vexor.linux.process.ResourceLimit;

final class ProbeTest {
  /// A capability mask with all bits set.
  private static final long ALL_CAPABILITIES = -1;

  private static final long NO_CAPABILITIES = 0;

  /// No evidence of a container, and no user namespace.
  private static final ContainerSigns NO_CONTAINER =
      new ContainerSigns(List.of(), Optional.of(false));

  private static final Path JAVA_EXECUTABLE = Path.of("/opt/jdk/bin/java");

  /// Returns the privileges of a process of user 1000 with the given effective and permitted
  /// capability mask, a full bounding set, an 8 MiB locked memory limit and Linux 6.1.
  private static Privileges privileges(long effective, Seccomp seccomp, ContainerSigns container) {
    return new Privileges(
        new ProcessStatus(effective, effective, NO_CAPABILITIES, ALL_CAPABILITIES, seccomp, false),
        1000,
        container,
        new ResourceLimit(8 << 20, 8 << 20),
        KernelVersion.parse("6.1.0"));
  }

  private static CapabilityRemedy remedy(Privileges privileges, boolean isLibjliFindable) {
    return new CapabilityRemedy(
        privileges,
        Optional.of(new JavaLauncher(JAVA_EXECUTABLE, Optional.empty(), false, isLibjliFindable)),
        AsRoot.SUDO);
  }

  /// Classifies a bpf() call that failed with `errno` in a process with these privileges.
  private static Probe classify(Privileges privileges, int errno) {
    return new ErrorClassifier(privileges, remedy(privileges, true))
        .classify(
            new KernelException("bpf", errno, "loading XDP program", ""),
            Privileges.Need.BPF,
            Privileges.Need.NETWORK_ADMINISTRATION);
  }

  private static Cause cause(Probe probe) {
    return probe.obstacle().orElseThrow().cause();
  }

  @Test
  void attributesEpermToMissingCapability() {
    Probe.Unsupported unsupported =
        classify(privileges(NO_CAPABILITIES, Seccomp.FILTER, NO_CONTAINER), Errno.EPERM)
            .obstacle()
            .orElseThrow();
    assertEquals(Cause.CAPABILITY, unsupported.cause());
    assertEquals(
        "loading XDP program: bpf() failed: EPERM, this process lacks CAP_BPF, CAP_NET_ADMIN",
        unsupported.reason());
    assertEquals(
        "run it as a systemd service with AmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW CAP_IPC_LOCK CAP_BPF",
        unsupported.remedy());
  }

  @Test
  void classifiesFailuresDespiteCapabilities() {
    assertEquals(
        Cause.SECCOMP,
        cause(classify(privileges(ALL_CAPABILITIES, Seccomp.FILTER, NO_CONTAINER), Errno.EPERM)));
    assertEquals(
        Cause.SECCOMP,
        cause(classify(privileges(ALL_CAPABILITIES, Seccomp.FILTER, NO_CONTAINER), Errno.ENOSYS)));
    // systemd's RestrictAddressFamilies= returns the same error as a kernel without the family.
    assertEquals(
        Cause.SECCOMP,
        cause(
            classify(
                privileges(ALL_CAPABILITIES, Seccomp.FILTER, NO_CONTAINER), Errno.EAFNOSUPPORT)));
    assertEquals(
        Cause.KERNEL,
        cause(
            classify(privileges(ALL_CAPABILITIES, Seccomp.OFF, NO_CONTAINER), Errno.EAFNOSUPPORT)));
    assertEquals(
        Cause.KERNEL,
        cause(classify(privileges(ALL_CAPABILITIES, Seccomp.OFF, NO_CONTAINER), Errno.ENOSYS)));
    assertEquals(
        Cause.SECURITY_MODULE,
        cause(classify(privileges(ALL_CAPABILITIES, Seccomp.OFF, NO_CONTAINER), Errno.EPERM)));
    ContainerSigns userNamespace = new ContainerSigns(List.of(), Optional.of(true));
    assertEquals(
        Cause.USER_NAMESPACE,
        cause(classify(privileges(ALL_CAPABILITIES, Seccomp.OFF, userNamespace), Errno.EPERM)));
    assertEquals(
        Cause.LOCKED_MEMORY,
        cause(classify(privileges(ALL_CAPABILITIES, Seccomp.OFF, NO_CONTAINER), Errno.ENOBUFS)));
  }

  /// The simulated error contains a verifier log of two lines, "1: a" and "2: bad".
  @Test
  void reportsLastVerifierLineAsKernelProblem() {
    Privileges process = privileges(ALL_CAPABILITIES, Seccomp.OFF, NO_CONTAINER);
    Probe.Unsupported unsupported =
        new ErrorClassifier(process, remedy(process, true))
            .classify(new KernelException("bpf", Errno.EACCES, "p (verifier: 1: a\n2: bad)", ""))
            .obstacle()
            .orElseThrow();
    assertEquals(Cause.KERNEL, unsupported.cause());
    assertEquals(
        "the BPF verifier rejected the XDP program: 2: bad): bpf() failed: EACCES",
        unsupported.reason());
  }

  @Test
  void capSysAdminSubstitutesForNarrowerCapabilities() {
    // Bit 21 is CAP_SYS_ADMIN, and bit 13 is CAP_NET_RAW.
    long sysAdminAndNetRaw = 1L << 21 | 1L << 13;
    assertEquals(
        List.of(), privileges(sysAdminAndNetRaw, Seccomp.OFF, NO_CONTAINER).missingForXdp());
    // Bit 12 is CAP_NET_ADMIN.
    assertEquals(
        List.of(Capability.CAP_NET_RAW, Capability.CAP_BPF),
        privileges(1L << 12, Seccomp.OFF, NO_CONTAINER).missingForXdp());
  }

  @Test
  void appliesMemlockLimitUnlessCapIpcLock() {
    assertTrue(privileges(NO_CAPABILITIES, Seccomp.OFF, NO_CONTAINER).mayLock(8 << 20));
    assertEquals(
        false, privileges(NO_CAPABILITIES, Seccomp.OFF, NO_CONTAINER).mayLock((8 << 20) + 1));
    // Bit 14 is CAP_IPC_LOCK.
    assertTrue(privileges(1L << 14, Seccomp.OFF, NO_CONTAINER).mayLock(Long.MAX_VALUE));
    Privileges user = privileges(NO_CAPABILITIES, Seccomp.OFF, NO_CONTAINER);
    Probe.Unsupported lowLimit =
        new XdpSupport(user, remedy(user, true)).memory(40 << 20).obstacle().orElseThrow();
    assertEquals(Cause.LOCKED_MEMORY, lowLimit.cause());
    assertEquals(
        "a UMEM of 40960 KiB exceeds the locked memory limit of 8192 KiB, and the process"
            + " lacks CAP_IPC_LOCK",
        lowLimit.reason());
  }

  /// A JVM that no Vexor launcher script has started, such as this one, gets the `setpriv` prefix
  /// as a fix, but not the `setcap` command.
  @Test
  void neverSuggestsSetcapToEmbeddingProgram() {
    Privileges user = privileges(NO_CAPABILITIES, Seccomp.OFF, NO_CONTAINER);
    assertEquals(Optional.empty(), remedy(user, false).setcap());
    assertEquals(
        Optional.of(
            "setpriv --reuid=1000 --regid=100 --init-groups"
                + " --inh-caps=+net_admin,+net_raw,+ipc_lock,+bpf"
                + " --ambient-caps=+net_admin,+net_raw,+ipc_lock,+bpf"),
        remedy(user, false).prefix(100));
  }

  @Test
  void suggestedCommandDoesNotDependOnTheLocale() {
    Locale previous = Locale.getDefault(Locale.Category.FORMAT);
    Locale.setDefault(Locale.Category.FORMAT, Locale.of("fa", "IR"));
    try {
      Privileges user = privileges(NO_CAPABILITIES, Seccomp.OFF, NO_CONTAINER);
      String command = remedy(user, false).prefix(100).orElseThrow();
      assertTrue(command.startsWith("setpriv --reuid=1000 --regid=100 "), command);
    } finally {
      Locale.setDefault(Locale.Category.FORMAT, previous);
    }
  }

  @Test
  void suggestsCapAddWhenBoundingSetLacksCapabilities() {
    ContainerSigns docker = new ContainerSigns(List.of("/.dockerenv is there"), Optional.of(false));
    // The bounding set holds only CAP_NET_RAW (bit 13).
    Privileges restricted =
        new Privileges(
            new ProcessStatus(
                NO_CAPABILITIES, NO_CAPABILITIES, NO_CAPABILITIES, 1L << 13, Seccomp.OFF, false),
            0,
            docker,
            new ResourceLimit(0, 0),
            Optional.empty());
    CapabilityRemedy remedy = remedy(restricted, true);
    assertEquals(Optional.empty(), remedy.setcap());
    assertEquals(
        "add the capabilities to the container: --cap-add NET_ADMIN --cap-add NET_RAW --cap-add IPC_LOCK"
            + " --cap-add BPF",
        remedy.line());
  }

  @Test
  void quotesCommandsForSudoAndSu() {
    assertEquals("ip link", AsRoot.DIRECTLY.line("ip link"));
    assertEquals("sudo ip link", AsRoot.SUDO.line("ip link"));
    assertEquals("sudo sh -c 'a && b'", AsRoot.SUDO.line("a && b"));
    assertEquals("su -c 'echo '\\''x'\\'''", AsRoot.SU.line("echo 'x'"));
    assertEquals(AsRoot.DIRECTLY, AsRoot.of(0, "/usr/bin"));
    assertEquals(AsRoot.SU, AsRoot.of(1, "/no/such:"));
  }

  @Test
  void inspectsLauncherThroughSymlink(@TempDir Path root) throws IOException {
    Path bin = Files.createDirectories(root.resolve("jdk/bin"));
    Files.createFile(bin.resolve("java"));
    Path link = Files.createSymbolicLink(root.resolve("java"), bin.resolve("java"));
    HostFiles files = new HostFiles(root);
    JavaLauncher launcher = JavaLauncher.at(link, files).orElseThrow();
    assertEquals(bin.resolve("java").toRealPath(), launcher.program());
    assertEquals(Optional.empty(), launcher.capabilities());
    assertEquals(false, launcher.findable());
    Files.createDirectories(root.resolve("etc"));
    Files.writeString(
        root.resolve("etc/ld.so.cache"), "x\0" + launcher.libraries() + "/libjli.so\0");
    Files.createDirectories(root.resolve("proc/self"));
    Files.writeString(
        root.resolve("proc/self/mounts"), "a / ext4 rw 0 0\nb " + root + " ext4 rw,nosuid 0 0\n");
    JavaLauncher registeredLauncher = JavaLauncher.at(link, files).orElseThrow();
    assertTrue(registeredLauncher.findable());
    assertTrue(registeredLauncher.nosuid());
    assertEquals(Optional.empty(), JavaLauncher.at(root.resolve("missing"), files));
  }

  @Test
  void probesOfCurrentProcessMatchItsCapabilities() {
    HostEnvironment environment = HostEnvironment.here();
    assertTrue(environment.launcher().isPresent());
    boolean mayOpenRawSockets =
        environment.privileges().missing(Privileges.Need.RAW_SOCKETS).isEmpty();
    boolean mayLoadProgram =
        environment
            .privileges()
            .missing(Privileges.Need.BPF, Privileges.Need.NETWORK_ADMINISTRATION)
            .isEmpty();
    assertEquals(!mayOpenRawSockets, lacksCapability(environment.xdp().socket()));
    assertEquals(!mayLoadProgram, lacksCapability(environment.xdp().program()));
    assertEquals(
        false, lacksCapability(environment.uring().receive()), "io_uring needs no capability");
  }

  private static boolean lacksCapability(Probe probe) {
    return probe
        .obstacle()
        .map(unsupported -> unsupported.cause() == Cause.CAPABILITY)
        .orElse(false);
  }
}
