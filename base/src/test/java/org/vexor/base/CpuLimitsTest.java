package org.vexor.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.base.CpuLimits.Limit;

final class CpuLimitsTest {
  private static final String V2_MOUNT =
      "35 24 0:30 / /sys/fs/cgroup rw,nosuid shared:9 - cgroup2 cgroup2 rw,nsdelegate\n";
  private static final String STATISTICS =
      "usage_usec 5\nnr_periods 350\nnr_throttled 349\nthrottled_usec 7\n";

  @TempDir Path root;

  @Test
  void readsTheLimitOfAnAncestorInVersion2() throws IOException {
    write("proc/self/cgroup", "0::/kubepods/pod1/node\n");
    write("proc/self/mountinfo", V2_MOUNT);
    write("sys/fs/cgroup/kubepods/pod1/node/cpu.max", "max 100000\n");
    write("sys/fs/cgroup/kubepods/pod1/node/cpu.stat", STATISTICS);
    write("sys/fs/cgroup/kubepods/pod1/cpu.max", "150000 100000\n");
    write("sys/fs/cgroup/kubepods/pod1/cpu.stat", STATISTICS);
    assertEquals(List.of(new Limit(Path.of("/kubepods/pod1"), 1.5, 350, 349)), read());
  }

  @Test
  void readsTheRootOfACgroupNamespace() throws IOException {
    write("proc/self/cgroup", "0::/\n");
    write("proc/self/mountinfo", V2_MOUNT);
    write("sys/fs/cgroup/cpu.max", "50000 100000\n");
    write("sys/fs/cgroup/cpu.stat", STATISTICS);
    assertEquals(List.of(new Limit(Path.of("/"), 0.5, 350, 349)), read());
  }

  @Test
  void readsAContainersMountInVersion1() throws IOException {
    write("proc/self/cgroup", "5:cpuset:/other\n4:cpu,cpuacct:/docker/abc\n0::/docker/abc\n");
    write(
        "proc/self/mountinfo",
        """
        40 30 0:35 /other /sys/fs/cgroup/cpuset ro master:15 - cgroup cgroup rw,cpuset
        41 30 0:36 /docker/abc /sys/fs/cgroup/cpu,cpuacct ro master:16 - cgroup cgroup rw,cpu,cpuacct
        42 30 0:37 / /sys/fs/cgroup/unified ro - cgroup2 cgroup2 rw
        """);
    write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us", "100000\n");
    write("sys/fs/cgroup/cpu,cpuacct/cpu.stat", "nr_periods 9\nnr_throttled 2\n");
    write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "-1\n");
    assertEquals(List.of(), read());
    write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "25000\n");
    assertEquals(List.of(new Limit(Path.of("/docker/abc"), 0.25, 9, 2)), read());
  }

  @Test
  void findsNoneWithoutCgroups() {
    assertEquals(List.of(), read());
  }

  private List<Limit> read() {
    return CpuLimits.read(root);
  }

  private void write(String path, String text) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    Files.writeString(root.resolve(path), text);
  }
}
