package org.vexor.bench.mainnet;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.vexor.bench.process.MeasuredProcess;

/// Samples a process's CPU time and resident set size twice a second. Not thread-safe.
final class ResourceMeter {
  private record Sample(long ms, long cpuNs, long residentMb) {}

  private final Timeline timeline;
  private final List<Sample> steady = new ArrayList<>();
  private long nextMs;
  private long peakMb;

  ResourceMeter(Timeline timeline) {
    this.timeline = timeline;
  }

  void poll(MeasuredProcess process) throws IOException {
    long nowMs = timeline.nowMs();
    if (nowMs >= nextMs) {
      nextMs = nowMs + 500;
      var sample = new Sample(nowMs, process.cpuNs(), process.residentKb() / 1024);
      peakMb = Math.max(peakMb, sample.residentMb());
      if (timeline.steady.contains(nowMs)) {
        steady.add(sample);
      }
    }
  }

  /// The mean of the steady state.
  double cores() {
    return steady.isEmpty()
        ? Double.NaN
        : (steady.getLast().cpuNs() - steady.getFirst().cpuNs())
            / 1e6
            / (steady.getLast().ms() - steady.getFirst().ms());
  }

  /// The maximum of the steady state.
  long steadyMb() {
    return steady.stream().mapToLong(Sample::residentMb).max().orElse(peakMb);
  }

  long firstSteadyMb() {
    return steady.isEmpty() ? peakMb : steady.getFirst().residentMb();
  }

  long peakMb() {
    return peakMb;
  }
}
