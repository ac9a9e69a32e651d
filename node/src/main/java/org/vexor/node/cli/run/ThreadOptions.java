package org.vexor.node.cli.run;

import java.util.List;
import java.util.Locale;
import org.vexor.linux.process.TimeSlice;
import org.vexor.node.cli.options.BackendOptions;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.TvuThreads;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.tvu.IdleMode;
import org.vexor.turbine.tvu.ThreadingMode;
import picocli.CommandLine.Option;

/// The options for the threading and idle strategy of the TVU, the pipeline that receives shreds,
/// verifies them and assembles blocks.
final class ThreadOptions {

  @Option(
      names = "--threads",
      paramLabel = "MODE",
      defaultValue = "auto",
      description = {
        "Threads that receive and verify shreds: shared (one for both tasks), dedicated (one for each), or auto, which is shared (default ${DEFAULT-VALUE})",
        "Ignored if --verify-threads is above 0 or --receive-threads is above 1"
      })
  private String threadingModeName = "auto";

  @Option(
      names = "--idle",
      paramLabel = "STRATEGY",
      defaultValue = "sleep",
      description =
          "How idle TVU threads wait: sleep, backoff, yield or spin. Spinning takes one core per thread, helps only with spare cores, and also applies to the TPU client (default ${DEFAULT-VALUE})")
  private String idle = "sleep";

  @Option(
      names = "--receive-threads",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Number of threads that receive shreds. With AF_XDP the NIC's queues are divided"
              + " among them; otherwise they share the port with SO_REUSEPORT"
              + " (default ${DEFAULT-VALUE})")
  int receiveThreadCount = 1;

  @Option(
      names = "--verify-threads",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Threads that verify shreds in parallel; one more assembles blocks. 0 leaves the choice to --threads, but means 1 if --receive-threads is above 1"
              + " (default ${DEFAULT-VALUE})")
  private int verifyThreadCount;

  @Option(
      names = "--tvu-cpus",
      paramLabel = "CPU",
      split = ",",
      description =
          "Pin the TVU threads to these CPUs, one each in the order receive,"
              + " verify, assemble (default: no pinning)")
  private List<Integer> pinnedCpus = List.of();

  void configure(NodeConfig.Builder node) throws ConfigException {
    ConfigException.parse(
        "", () -> node.tvuThreads(new TvuThreads(receiveThreadCount, verifyThreadCount)));
    if (!pinnedCpus.isEmpty()) {
      node.service(CpuPinning.of(pinnedCpus));
    }
  }

  ThreadingMode threading() throws ConfigException {
    if (threadingModeName.equalsIgnoreCase("auto")) {
      return ThreadingMode.SHARED;
    }
    return BackendOptions.parseChoice(
        "--threads",
        threadingModeName,
        ThreadingMode.values(),
        mode -> mode.name().toLowerCase(Locale.ROOT));
  }

  IdleMode idle() throws ConfigException {
    return BackendOptions.parseChoice("--idle", idle, IdleMode.values(), IdleMode::label);
  }

  /// Requests short scheduler time slices for the calling thread and the threads that it starts,
  /// which lowers their wake-up latency on a busy host. It is not an error if the system refuses.
  void requestShortTimeSlices() {
    boolean _ = TimeSlice.set(TimeSlice.SHORTEST_NS);
  }
}
