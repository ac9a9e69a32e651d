package org.vexor.node.cli.perf;

import java.util.List;
import org.vexor.node.cli.options.BackendOptions;
import org.vexor.node.cli.startup.CpuAffinity;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Option;

/// The options of both sides.
final class PerfOptions {
  @Option(
      names = "--threads",
      paramLabel = "N",
      defaultValue = "1",
      description = "Packet threads; with AF_XDP at most one per queue (default ${DEFAULT-VALUE})")
  int threads;

  @Option(
      names = "--cpus",
      paramLabel = "CPU",
      split = ",",
      description = "Pin the packet threads to these CPUs, one each (default: no pinning)")
  List<Integer> cpus = List.of();

  @Option(
      names = "--busy-poll",
      paramLabel = "MICROS",
      defaultValue = "0",
      description = "SO_BUSY_POLL time of AF_XDP sockets in microseconds (default: off)")
  int busyPollMicros;

  @Option(names = "--json", description = "Print one JSON object per measurement")
  boolean json;

  /// Validates the options, and returns the backend selection for a local address.
  Selection selection(BackendOptions backend, Endpoint bind, EngineOptions engine)
      throws ConfigException {
    requireRange("--threads", threads, 1, 256);
    requireRange("--busy-poll", busyPollMicros, 0, 1_000_000);
    CpuAffinity.requireAvailable("--cpus", cpus);
    return backend.selection(bind, engine).withBusyPoll(busyPollMicros);
  }

  static void requireRange(String option, Number value, Number min, Number max)
      throws ConfigException {
    if (!(value.doubleValue() >= min.doubleValue() && value.doubleValue() <= max.doubleValue())) {
      throw new ConfigException("%s %s: must be from %s to %s".formatted(option, value, min, max));
    }
  }
}
