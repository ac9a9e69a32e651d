package org.vexor.packet.xdp.device;

import java.util.Optional;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkSnapshot;

/// Says what is the matter with a device, if anything.
final class Judge {
  private final String name;
  private final int confirmSeconds;
  private final long confirmBeforeNs;
  private volatile boolean confirmed;
  private volatile String suspicion = "";
  private volatile String end = "";

  /// @param confirmSeconds 0 when nobody need confirm
  Judge(String name, int confirmSeconds) {
    this.name = name;
    this.confirmSeconds = confirmSeconds;
    confirmed = confirmSeconds == 0;
    confirmBeforeNs = System.nanoTime() + confirmSeconds * 1_000_000_000L;
  }

  /// Any thread.
  void confirm() {
    confirmed = true;
  }

  /// The device cannot be used, as was found out: it is given up. Any thread.
  void end(String why) {
    end = why;
  }

  /// An engine saw something stand still. Any thread.
  void suspect(String why) {
    suspicion = why;
  }

  /// Control thread.
  ///
  /// @param queues receive queues that the interface has in use
  Trouble look(NetworkSnapshot network, int queues, Optional<Attachment> attachment) {
    if (!confirmed && System.nanoTime() - confirmBeforeNs >= 0) {
      return new Trouble(
          Trouble.Kind.ENDED,
          "connectivity to this host was not confirmed within " + confirmSeconds + " s",
          "call confirm() once the host is reachable, or set no confirmation timeout");
    }
    if (!end.isEmpty()) {
      return new Trouble(
          Trouble.Kind.ENDED,
          "AF_XDP receives no packets on " + name + ": " + end,
          "if they arrive on another interface, restart with --interface NAME");
    }
    Optional<Link> found = network.link(name);
    if (found.isEmpty()) {
      return lost("interface " + name + " was removed");
    }
    Link link = found.get();
    if (attachment.isPresent() && attachment.get().interfaceIndex() != link.index()) {
      return lost("interface " + name + " was recreated");
    }
    if (attachment.isPresent() && attachment.get().queues() != queues) {
      return lost(
          "interface %s has %d receive queues in use now instead of %d"
              .formatted(name, queues, attachment.get().queues()));
    }
    if (!suspicion.isEmpty() && attachment.isPresent()) {
      String why = suspicion;
      suspicion = "";
      return lost(why);
    }
    if (!link.isUp()) {
      return paused("interface " + name + " is down", "ip link set dev " + name + " up");
    }
    if (!link.hasCarrier()) {
      return paused(
          "interface " + name + " has no carrier", "check the cable and the link partner");
    }
    return program(attachment);
  }

  private static Trouble program(Optional<Attachment> attachment) {
    try {
      if (attachment.isEmpty() || attachment.get().isInForce()) {
        return Trouble.none();
      }
    } catch (KernelException e) {
      // Gone between two looks: the next snapshot says so.
      return Trouble.refused(Trouble.Kind.PAUSED, e);
    }
    return new Trouble(
        Trouble.Kind.DETACHED,
        "Vexor's XDP program was detached",
        "none needed: it is reattached automatically");
  }

  private static Trouble lost(String outcome) {
    return new Trouble(Trouble.Kind.LOST, outcome, "none needed: AF_XDP is retried automatically");
  }

  private static Trouble paused(String outcome, String remedy) {
    return new Trouble(Trouble.Kind.PAUSED, outcome, remedy);
  }
}
