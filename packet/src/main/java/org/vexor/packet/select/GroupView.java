package org.vexor.packet.select;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.vexor.packet.BackendReport;
import org.vexor.packet.ForwardingEngine;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.TrafficCounters;

/// A view of a group of engines that share a UDP port, one for each receive thread. It forwards
/// calls to the first engine, but its counters and its report cover all engines of the group.
final class GroupView extends ForwardingEngine {
  private final List<PacketEngine> group;
  private final TrafficCounters counters;

  GroupView(List<PacketEngine> group) {
    super(group.getFirst());
    this.group = List.copyOf(group);
    counters = TrafficCounters.sumOf(group.stream().map(PacketEngine::counters).toList());
  }

  PacketEngine first() {
    return delegate();
  }

  @Override
  public TrafficCounters counters() {
    return counters;
  }

  /// Returns the report of the engine with the slowest backend, so that a fallback of any one
  /// engine is visible. The kernel counters and the notes cover all engines, and so do the queues
  /// if that report has a device.
  @Override
  public BackendReport report() {
    List<BackendReport> reports = group.stream().map(PacketEngine::report).toList();
    // The constants of `Backend` are declared fastest first.
    BackendReport slowest = Collections.max(reports, Comparator.comparing(BackendReport::backend));
    List<Integer> queues =
        reports.stream()
            .flatMap(report -> report.device().stream())
            .flatMap(device -> device.queues().stream())
            .distinct()
            .sorted()
            .toList();
    Map<String, Long> kernelCounters = new LinkedHashMap<>();
    reports.forEach(
        report ->
            report
                .kernelCounters()
                .forEach((name, count) -> kernelCounters.merge(name, count, Long::sum)));
    return new BackendReport(
        slowest.backend(),
        slowest.mode(),
        slowest
            .device()
            .map(
                device ->
                    new BackendReport.Device(
                        device.networkInterface(),
                        device.driver(),
                        queues,
                        device.requestedMode(),
                        device.modeObtained())),
        slowest.since(),
        slowest.attempts(),
        kernelCounters,
        reports.stream().flatMap(report -> report.notes().stream()).distinct().toList());
  }
}
