package org.vexor.node.cli.startup;

import java.util.BitSet;
import java.util.List;
import org.vexor.linux.process.Affinity;
import org.vexor.runtime.status.ConfigException;

/// Validates and applies the options that pin threads to CPUs.
public final class CpuAffinity {
  private CpuAffinity() {}

  /// Checks that this process may use each CPU that `option` lists.
  public static void requireAvailable(String option, List<Integer> cpus) throws ConfigException {
    for (int cpu : cpus) {
      if (cpu < 0 || !Affinity.get().get(cpu)) {
        throw new ConfigException(
            "%s: CPU %d is not available; this process may use %s"
                .formatted(option, cpu, Affinity.get()));
      }
    }
  }

  /// Pins the calling thread to one CPU.
  public static void pin(int cpu) {
    var mask = new BitSet();
    mask.set(cpu);
    Affinity.set(mask);
  }
}
