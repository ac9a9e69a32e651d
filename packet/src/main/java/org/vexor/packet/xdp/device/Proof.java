package org.vexor.packet.xdp.device;

import java.util.List;
import java.util.Optional;
import org.vexor.linux.xdp.program.FilterCounts;

/// Whether packets really come by the rings, found by what the program gave to the sockets, what
/// those got, and what engines missed. Supervisor, but for [#missing].
final class Proof {
  /// What was found.
  ///
  /// @param heard whether packets came by the rings before: then they may again when all is made
  ///   anew
  /// @param what it is, for reports
  record Disproof(boolean heard, String what) {}

  /// A packet that is on its way between two looks is no loss.
  private static final int FEW = 8;

  private static final int TICKS = 2;

  private int attachment;
  private boolean heard;
  private long passedBefore;
  private int silent;
  private volatile String missing = "";

  /// Engines saw datagrams that should have come by the rings, and none by them. Any thread.
  void missing(String what) {
    missing = what;
  }

  /// Once a second while the device carries.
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
    // Of queues without a socket the kernel gets all, and rightly.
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
    // What the program leaves to the kernel comes by the kernel.
    return what.isEmpty() || passes ? Optional.empty() : Optional.of(new Disproof(heard, what));
  }
}
