package org.vexor.packet.xdp;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.vexor.linux.xdp.XdpStatistics;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport;
import org.vexor.packet.BackendReport.Attempt;
import org.vexor.packet.BackendReport.Note;
import org.vexor.packet.OptionName;
import org.vexor.packet.socket.SocketEngine;
import org.vexor.packet.xdp.device.DeviceState;
import org.vexor.packet.xdp.device.XdpDevice;
import org.vexor.packet.xdp.device.XdpQueue;

/// Builds the [BackendReport] of an AF_XDP engine. It describes AF_XDP while that is active, and
/// the underlying socket engine during a fallback.
final class XdpReport {
  static final Note FIREWALL_BYPASS =
      new Note(
          "AF_XDP bypasses the host's firewall: XDP runs before netfilter",
          "restrict senders with " + OptionName.SENDERS);

  private XdpReport() {}

  /// Returns the report of an engine that uses these devices.
  ///
  /// @param sockets the socket engine, whose report is used while AF_XDP is inactive
  /// @param notes the notes for the operator, which are included only while AF_XDP is active
  static BackendReport of(
      List<EngineDevice> devices, Optional<Bond> bond, SocketEngine sockets, List<Note> notes) {
    XdpDevice device = devices.getFirst().device;
    DeviceState state = bond.map(Bond::state).orElseGet(device::state);
    var nic =
        Optional.of(
            new BackendReport.Device(
                bond.isPresent() ? state.link().name() : device.name(),
                bond.isPresent() ? "bonding" : device.driver(),
                devices.stream()
                    .flatMap(
                        each ->
                            each.queues.stream()
                                .map(XdpQueue::number)
                                .filter(queueId -> queueId < each.device.queues()))
                    .distinct()
                    .toList(),
                device.requestedMode().label(),
                state.mode()));
    Map<String, Long> kernelCounters =
        sumStatistics(devices.stream().flatMap(each -> each.queues.stream()).toList());
    kernelCounters.put("socket_received", sockets.counters().received());
    boolean isXdpActive = state.carrying();
    if (isXdpActive) {
      return new BackendReport(
          Backend.AF_XDP,
          state.mode(),
          nic,
          state.since(),
          List.of(Attempt.inUse(Backend.AF_XDP)),
          kernelCounters,
          notes);
    }
    BackendReport socketReport = sockets.report();
    List<Attempt> attempts = new ArrayList<>();
    attempts.add(new Attempt(Backend.AF_XDP, state.outcome(), state.remedy()));
    attempts.addAll(socketReport.attempts());
    return new BackendReport(
        socketReport.backend(),
        socketReport.mode(),
        nic,
        state.since(),
        attempts,
        kernelCounters,
        bond.map(Bond::notes).orElse(List.of()));
  }

  /// Sums `struct xdp_statistics` over the queues, under the kernel's field names, and the XDP
  /// program's counts for full rings.
  private static Map<String, Long> sumStatistics(List<XdpQueue> queues) {
    Map<String, Long> totals = new LinkedHashMap<>();
    for (XdpQueue queue : queues) {
      XdpStatistics statistics = queue.statistics();
      totals.merge("rx_dropped", statistics.rxDropped(), Long::sum);
      totals.merge("rx_invalid_descs", statistics.rxInvalidDescriptors(), Long::sum);
      totals.merge("tx_invalid_descs", statistics.txInvalidDescriptors(), Long::sum);
      totals.merge("rx_ring_full", statistics.rxRingFull(), Long::sum);
      totals.merge("rx_fill_ring_empty_descs", statistics.fillRingEmpty(), Long::sum);
      totals.merge("tx_ring_empty_descs", statistics.txRingEmpty(), Long::sum);
      totals.merge("ring_overflow_passed", queue.overflowed(), Long::sum);
      totals.merge("ring_overflow_dropped", queue.drops().noCredit(), Long::sum);
    }
    return totals;
  }
}
