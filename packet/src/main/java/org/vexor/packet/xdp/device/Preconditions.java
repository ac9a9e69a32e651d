package org.vexor.packet.xdp.device;

import java.util.List;
import java.util.Optional;
import org.vexor.linux.netlink.Link;
import org.vexor.packet.PortException;

/// Checks the preconditions for using AF_XDP on an interface, to give a clear message where the
/// kernel would give only an errno.
final class Preconditions {
  private Preconditions() {}

  /// Returns the result of looking up an interface by name, or throws if the lookup found nothing.
  /// The interface may be down, because the XDP program can be attached before the link comes up.
  ///
  /// @throws PortException if `link` is empty
  static Link requireLink(String name, Optional<Link> link) {
    return link.orElseThrow(
        () ->
            new PortException(
                "AF_XDP on " + name + " not opened: no such interface",
                "choose an interface that `ip link` lists"));
  }

  /// Checks that a new engine (`member`) can join the engines that already use the interface
  /// (`members`). The new engine's queues must exist and be free, and its frames must be at least
  /// as large as those of the other engines.
  ///
  /// @throws PortException with a suggested fix
  static void check(Link link, List<Member> members, Member member) {
    for (XdpQueue queue : member.queues()) {
      if (queue.number() < 0 || queue.number() >= link.rxQueues()) {
        throw new PortException(
            "AF_XDP on %s not opened: queue %d does not exist; the interface has %d"
                .formatted(link.name(), queue.number(), link.rxQueues()),
            "use queues 0 to " + (link.rxQueues() - 1));
      }
      for (Member other : members) {
        checkCompatible(link, other, queue);
      }
    }
  }

  private static void checkCompatible(Link link, Member other, XdpQueue queue) {
    if (other.queues().stream().anyMatch(otherQueue -> otherQueue.number() == queue.number())) {
      throw new PortException(
          "AF_XDP on %s not opened: another engine in this process uses queue %d"
              .formatted(link.name(), queue.number()),
          "assign different queues to each engine");
    }
    if (other.queues().getFirst().maxFrameBytes() > queue.maxFrameBytes()) {
      throw new PortException(
          "AF_XDP on " + link.name() + " not opened: its other engines have larger frames",
          "use the same maxPayloadBytes for all engines of an interface");
    }
  }
}
