package org.vexor.base;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the CPU bandwidth limits of this process from cgroup version 1 or 2
/// (Documentation/scheduler/sched-bwc.rst).
public final class CpuLimits {
  /// The limit of one cgroup.
  ///
  /// @param periods the number of periods in which its processes ran, since it was created
  /// @param throttledPeriods the number of those in which they used up the quota
  public record Limit(Path cgroup, double cores, long periods, long throttledPeriods) {}

  // Lines of /proc/self/cgroup, with the path. A host that has both versions uses the first.
  private static final Pattern V1_CGROUP =
      Pattern.compile("(?m)^\\d+:(?:\\S*,)?cpu(?:,[^:]*)?:(.*)");
  private static final Pattern V2_CGROUP = Pattern.compile("(?m)^0::(.*)");

  // Lines of /proc/self/mountinfo, with the mounted cgroup and the mount point.
  private static final String MOUNT = "(?m)^(?:\\S+ ){3}(\\S+) (\\S+) .* - ";
  private static final Pattern V1_MOUNT = Pattern.compile(MOUNT + "cgroup \\S+ \\S*,cpu(?:,|$)");
  private static final Pattern V2_MOUNT = Pattern.compile(MOUNT + "cgroup2 ");

  private static final Pattern QUOTA_AND_PERIOD = Pattern.compile("(\\d+) (\\d+)");
  private static final Pattern PERIODS = Pattern.compile("nr_periods (\\d+)\nnr_throttled (\\d+)");

  private CpuLimits() {}

  /// Returns the limits of this process's cgroup and of its visible ancestors.
  ///
  /// @param root `/`, or a fake root in tests
  public static List<Limit> read(Path root) {
    String cgroups = text(root, Path.of("/proc/self/cgroup"));
    boolean isV1 = V1_CGROUP.matcher(cgroups).find();
    Matcher own = (isV1 ? V1_CGROUP : V2_CGROUP).matcher(cgroups);
    Matcher mount =
        (isV1 ? V1_MOUNT : V2_MOUNT).matcher(text(root, Path.of("/proc/self/mountinfo")));
    List<Limit> limits = new ArrayList<>();
    boolean isMember = own.find();
    while (isMember && limits.isEmpty() && mount.find()) {
      // A container without a cgroup namespace mounts only its own part of the hierarchy.
      Path top = Path.of(mount.group(1));
      for (Path cgroup = Path.of(own.group(1));
          cgroup != null && cgroup.startsWith(top);
          cgroup = cgroup.getParent()) {
        Path directory = Path.of(mount.group(2)).resolve(top.relativize(cgroup));
        read(root, cgroup, directory, isV1).ifPresent(limits::add);
      }
    }
    return limits;
  }

  private static Optional<Limit> read(Path root, Path cgroup, Path directory, boolean isV1) {
    Matcher limit =
        QUOTA_AND_PERIOD.matcher(
            isV1
                ? text(root, directory.resolve("cpu.cfs_quota_us"))
                    + " "
                    + text(root, directory.resolve("cpu.cfs_period_us"))
                : text(root, directory.resolve("cpu.max")));
    Matcher periods = PERIODS.matcher(text(root, directory.resolve("cpu.stat")));
    if (!limit.matches() || !periods.find()) {
      return Optional.empty();
    }
    double cores = Double.parseDouble(limit.group(1)) / Double.parseDouble(limit.group(2));
    return Optional.of(
        new Limit(
            cgroup, cores, Long.parseLong(periods.group(1)), Long.parseLong(periods.group(2))));
  }

  private static String text(Path root, Path absolute) {
    Path file = root.resolve(absolute.toString().substring(1));
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1).strip();
    } catch (IOException _) {
      return ""; // a cgroup without the CPU controller has no such file
    }
  }
}
