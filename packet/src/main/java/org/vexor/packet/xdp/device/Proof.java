package org.vexor.packet.xdp.device;

import java.util.List;
import java.util.Optional;
import org.vexor.linux.xdp.program.FilterCounts;

/// Detects that AF_XDP receives nothing, by comparing what the program redirected, what the sockets
/// received, and what engines received through kernel sockets. Supervisor only, except for
/// [#missing].
final class Proof {
  /// A detected receive failure.
  ///
  /// @param workedBefore whether this attachment has received packets, so that a rebuild may help
  /// @param description the evidence, for reports
  record Disproof(boolean heard, String what) {}

  /// Tolerates packets that are in flight when the counters are read.
  private static final int FEW = 8;

  private static final int TICKS = 2;

  private int attachment;
  private boolean heard;
  private long passedBefore;
  private int silent;
  private volatile String missing = "";

  /// Reports that engines received datagrams through kernel sockets and none through AF_XDP.
  /// Thread-safe.
  void missing(String what) {
    missing = what;
  }

  /// Called once per second while AF_XDP is active.
  Optional<Disproof> tick(Attachment made, List<Member> members) {
    if (made.number() != attachment) {
      attachment = made.number();
      heard = false;
      passedBefore = 0;
      silent = 0;
      missing = "";
    }
    List<XdpQueue> ours =
        members.stream().flatMap(m -> m.among(made.bindableQueues()).stream()).toList();
    heard |= ours.stream().anyMatch(XdpQueue::wasUsed);
    // Only queues with a socket count; the others are expected to pass everything to the kernel.
    FilterCounts counts =
        ours.stream()
            .map(queue -> made.filter().counts(queue.number()))
            .reduce(FilterCounts.NONE, FilterCounts::plus);
    silent = !heard && counts.taken() >= FEW ? silent + 1 : 0;
    if (silent == TICKS) {
      return Optional.of(
          new Disproof(
              false,
              "the XDP program redirected %d packets, but the AF_XDP sockets received none"
                  .formatted(counts.taken())));
    }
    boolean passes = counts.unfinished() > passedBefore;
    passedBefore = counts.unfinished();
    String what = missing;
    missing = "";
    // Socket traffic is expected while the program deliberately passes packets to the kernel.
    return what.isEmpty() || passes ? Optional.empty() : Optional.of(new Disproof(heard, what));
  }
}
