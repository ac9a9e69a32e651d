package org.vexor.packet.xdp.device;

import java.util.List;
import java.util.Optional;
import org.vexor.linux.xdp.program.FilterCounts;

/// Detects that AF_XDP receives nothing. It compares the packets that the XDP program redirected,
/// those that the AF_XDP sockets received, and those that the engines received through kernel
/// sockets. Only the [DeviceSupervisor] may call it, except for [#reportNoXdpTraffic].
final class ReceiveWatchdog {
  /// A detected receive failure.
  ///
  /// @param workedBefore whether AF_XDP has received packets with the current XDP program, so that
  ///   recreating the program and the sockets may help
  /// @param description the evidence, for reports
  record Failure(boolean workedBefore, String description) {}

  /// Sockets that have received nothing count as a failure only if the program has redirected at
  /// least this many packets, because a few may be in flight when the counters are read.
  private static final int MIN_REDIRECTED = 8;

  /// A failure is reported once this condition has held for this many consecutive calls of [#tick]:
  /// the program has redirected at least [#MIN_REDIRECTED] packets, but no socket has received one.
  private static final int SILENT_TICKS = 2;

  /// The generation number of the XDP program that was checked at the last tick.
  private int generation;

  /// Whether a packet has reached an AF_XDP socket of that program, even if the socket dropped it.
  private boolean workedBefore;

  /// The total number of packets that the program has passed to the kernel because their checksum
  /// was incomplete, as of the last tick.
  private long previousPassedCount;

  private int silentTicks;

  /// The description that was passed to [#reportNoXdpTraffic(String)] since the last tick, or an
  /// empty string.
  private volatile String pendingDescription = "";

  /// Reports that engines received datagrams through kernel sockets and none through AF_XDP.
  /// Thread-safe.
  void reportNoXdpTraffic(String description) {
    pendingDescription = description;
  }

  /// Returns a failure if one has been detected. Called once per second while AF_XDP is active.
  ///
  /// @param program the attached XDP program
  /// @param members the engines that use the interface
  Optional<Failure> tick(Attachment program, List<Member> members) {
    if (program.generation() != generation) {
      generation = program.generation();
      workedBefore = false;
      previousPassedCount = 0;
      silentTicks = 0;
      pendingDescription = "";
    }
    List<XdpQueue> boundQueues =
        members.stream()
            .flatMap(member -> member.activeQueues(program.bindableQueues()).stream())
            .toList();
    workedBefore |= boundQueues.stream().anyMatch(XdpQueue::wasUsed);
    // Only queues with a socket are counted. The other queues are expected to pass everything to
    // the kernel. In the result, taken() counts the redirected packets, and unfinished() those that
    // were passed to the kernel because their checksum was incomplete.
    FilterCounts counts =
        boundQueues.stream()
            .map(queue -> program.filter().counts(queue.number()))
            .reduce(FilterCounts.NONE, FilterCounts::plus);
    silentTicks = !workedBefore && counts.taken() >= MIN_REDIRECTED ? silentTicks + 1 : 0;
    if (silentTicks == SILENT_TICKS) {
      return Optional.of(
          new Failure(
              false,
              "the XDP program redirected %d packets, but the AF_XDP sockets received none"
                  .formatted(counts.taken())));
    }
    boolean isPassingToKernel = counts.unfinished() > previousPassedCount;
    previousPassedCount = counts.unfinished();
    String description = pendingDescription;
    pendingDescription = "";
    // Socket traffic is expected while the program deliberately passes packets to the kernel.
    return description.isEmpty() || isPassingToKernel
        ? Optional.empty()
        : Optional.of(new Failure(workedBefore, description));
  }
}
