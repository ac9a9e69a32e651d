package org.vexor.packet.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.linux.host.CpuTopology;
import org.vexor.linux.host.HugePages;
import org.vexor.linux.process.Capability;
import org.vexor.linux.process.ResourceLimit;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.probe.HostEnvironment;
import org.vexor.packet.probe.Privileges;
import org.vexor.packet.probe.XdpSizes;
import org.vexor.packet.xdp.MemoryPlan;
import org.vexor.packet.xdp.XdpOptions;
import org.vexor.packet.xdp.device.NicLayout;

/// Checks the locked memory limit, huge pages and CPUs. Each check yields a [Finding], which
/// consists of a topic, a severity, an observation, its consequence and any fixes.
final class MemoryFindings {
  private static final int HUGE_PAGE_BYTES = 1 << 21;

  private final HostEnvironment environment;
  private final Privileges privileges;
  private final EngineOptions engine;
  private final List<XdpOptions> group;
  private final long heapBytes;
  private final List<Remedy> capabilityRemedies;

  /// Prepares the checks.
  ///
  /// @param engine the requested options of the AF_XDP engine
  /// @param group the AF_XDP options of each receive thread; if empty, one queue is assumed
  /// @param heapBytes the node's maximum heap size
  /// @param capabilityRemedies the fixes that grant CAP_IPC_LOCK
  MemoryFindings(
      HostEnvironment environment,
      EngineOptions engine,
      List<XdpOptions> group,
      long heapBytes,
      List<Remedy> capabilityRemedies) {
    this.environment = environment;
    privileges = environment.privileges();
    this.engine = engine;
    this.group = group.isEmpty() ? List.of(XdpOptions.on("")) : group;
    this.heapBytes = heapBytes;
    this.capabilityRemedies = capabilityRemedies;
  }

  /// Runs all checks.
  List<Finding> all() {
    return List.of(checkLockedMemory(), checkHugePages(), checkCpus());
  }

  /// Returns the size of the UMEM (the packet memory of AF_XDP) of all queues.
  private long umemBytes(boolean allowsLongRings) {
    long bytes = 0;
    for (XdpOptions each : group) {
      int frames =
          XdpSizes.of(engine.receiveFrames(), activeQueues(each), allowsLongRings).receiveFrames();
      bytes += MemoryPlan.of(each, engine.withFrames(frames, engine.sendFrames())).lockedBytes(1);
    }
    return bytes;
  }

  private static int activeQueues(XdpOptions options) {
    return NicLayout.read(options.networkInterface()).inUse(options.queues());
  }

  private long transmitBytes() {
    MemoryPlan plan = MemoryPlan.of(group.getFirst(), engine);
    return (long) group.size() * plan.transmitFrames() * plan.frameBytes();
  }

  private static String formatSize(long bytes) {
    return bytes % (1 << 20) == 0 ? (bytes >> 20) + " MiB" : (bytes >> 10) + " KiB";
  }

  private Finding checkLockedMemory() {
    long umemBytes = umemBytes(XdpSizes.allowsLongRings(privileges, heapBytes));
    ResourceLimit limit = privileges.lockedMemory();
    String softLimitText =
        limit.soft() == ResourceLimit.INFINITY ? "none" : formatSize(limit.soft());
    String observation = "locked memory limit: " + softLimitText;
    if (privileges.status().has(Capability.CAP_IPC_LOCK)) {
      return Finding.of("memlock", State.OK, observation, "lifted by CAP_IPC_LOCK");
    }
    if (privileges.mayLock(umemBytes)) {
      return Finding.of("memlock", State.OK, observation, "enough for " + formatSize(umemBytes));
    }
    List<Remedy> fixes = new ArrayList<>();
    if (privileges.mayRaiseTo(umemBytes)) {
      fixes.add(Remedy.inShell("ulimit -l " + umemBytes / 1024));
    }
    // CAP_IPC_LOCK lifts the limit, and the capability fixes grant it together with the other
    // capabilities for AF_XDP. Those fixes work only if the bounding set contains all of these
    // capabilities; `outOfReach` lists the ones that it lacks.
    if (!environment.capabilities().outOfReach().isEmpty()) {
      fixes.add(Remedy.advice("--ulimit memlock=-1 (docker), or 'prlimit --memlock' in its shell"));
    } else if (privileges.missingForXdp().isEmpty()) {
      fixes.addAll(capabilityRemedies);
    } else {
      fixes.add(Remedy.advice("apply the fix for 'capabilities', which includes CAP_IPC_LOCK"));
    }
    fixes.add(Remedy.advice("start it with LimitMEMLOCK=infinity (systemd)"));
    return new Finding(
        "memlock",
        Optional.empty(),
        State.PROBLEM,
        observation,
        "AF_XDP needs " + formatSize(umemBytes) + " of locked memory for its UMEM, or CAP_IPC_LOCK",
        fixes);
  }

  private Finding checkHugePages() {
    Optional<HugePages> hugePageInfo = HugePages.read(environment.files());
    if (hugePageInfo.isEmpty()) {
      return Finding.of(
          "huge_pages",
          State.UNKNOWN,
          "the kernel reports no huge pages of 2 MiB",
          "the UMEM uses regular pages");
    }
    HugePages pages = hugePageInfo.get();
    // The node usually has CAP_IPC_LOCK, even if the shell that runs the doctor does not.
    long umemBytes = umemBytes(XdpSizes.supportsLongRings(privileges, heapBytes));
    int queues = group.stream().mapToInt(MemoryFindings::activeQueues).sum();
    String umem =
        "the UMEM (%s for %s with CAP_IPC_LOCK, and about a tenth more in the kernel)"
            .formatted(formatSize(umemBytes), queues == 1 ? "one queue" : queues + " queues");
    // Each queue has its own pages.
    long neededPages =
        queues * Math.ceilDiv(umemBytes - transmitBytes(), (long) queues * HUGE_PAGE_BYTES)
            + Math.ceilDiv(transmitBytes(), HUGE_PAGE_BYTES);
    String observation =
        "%d of %d huge pages of 2 MiB are free; transparent: %s"
            .formatted(
                pages.free(),
                pages.total(),
                pages.transparent().isEmpty() ? "unknown" : pages.transparent());
    if (pages.free() >= neededPages) {
      return Finding.of("huge_pages", State.OK, observation, umem + " will use huge pages");
    }
    long requiredTotalPages = pages.total() + neededPages - pages.free();
    return Finding.of(
        "huge_pages",
        State.WARN,
        observation,
        umem + " will use regular pages, which is slightly slower",
        Remedy.command(
            "sysctl -w vm.nr_hugepages=" + requiredTotalPages,
            "sysctl -w vm.nr_hugepages=" + pages.total()));
  }

  private Finding checkCpus() {
    CpuTopology topology = CpuTopology.read(environment.files());
    int usableCpus = Runtime.getRuntime().availableProcessors();
    if (topology.cpus().isEmpty()) {
      return Finding.of(
          "cpu", State.UNKNOWN, usableCpus + " usable CPUs", "the CPU topology is unavailable");
    }
    String observation =
        "CPUs %d (usable %d), cores %d, packages %d, NUMA nodes %d"
            .formatted(
                topology.cpus().size(),
                usableCpus,
                topology.cores(),
                topology.sockets(),
                topology.nodes());
    return usableCpus < 2
        ? Finding.of(
            "cpu",
            State.WARN,
            observation,
            "packet reception and signature verification share one CPU",
            Remedy.advice("give the process at least two CPUs (taskset, cpuset)"))
        : Finding.of(
            "cpu",
            State.OK,
            observation,
            "packet reception and signature verification can run in parallel");
  }
}
