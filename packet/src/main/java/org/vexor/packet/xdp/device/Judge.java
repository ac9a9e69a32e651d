package org.vexor.packet.xdp.device;

import java.util.Optional;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkSnapshot;

/// Checks whether a device can be used for AF_XDP.
final class Judge {
  private final String name;
  private final int confirmSeconds;
  private final long confirmBeforeNs;
  private volatile boolean confirmed;
  private volatile String suspicion = "";
  private volatile String end = "";

  /// @param confirmSeconds the confirmation timeout, or 0 for none
  Judge(String name, int confirmSeconds) {
    this.name = name;
    this.confirmSeconds = confirmSeconds;
    confirmed = confirmSeconds == 0;
    confirmBeforeNs = System.nanoTime() + confirmSeconds * 1_000_000_000L;
  }

  /// Cancels the confirmation timeout. Thread-safe.
  void confirm() {
    confirmed = true;
  }

  /// Disables AF_XDP on the device permanently. Thread-safe.
  void end(String why) {
    end = why;
  }

  /// Reports a stall, which causes a rebuild. Thread-safe.
  void suspect(String why) {
    suspicion = why;
  }

  /// Returns the device's current problem, if any. Control thread only.
  ///
  /// @param queues the number of active receive queues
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
      // The interface has just been removed; the next snapshot will show that.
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
