package org.vexor.packet.xdp.device;

import java.util.Optional;
import java.util.OptionalLong;
import org.vexor.base.text.ShellWord;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkSnapshot;
import org.vexor.packet.OptionName;

/// Checks whether a network interface can currently be used for AF_XDP.
final class DeviceHealthCheck {
  private final String interfaceName;
  private final int confirmSeconds;
  private volatile OptionalLong confirmDeadlineNs = OptionalLong.empty();

  /// A late confirmation is ignored on a bond, because it would reset all members at once.
  private boolean hasExpiredOnBond;

  /// Whether [#confirm] was called, or no confirmation is required.
  private volatile boolean confirmed;

  /// The reason for a stall that [#check] has not returned yet, or an empty string.
  private volatile String stallReason = "";

  /// The reason that was passed to [#disable(String)], or an empty string if AF_XDP is not
  /// disabled.
  private volatile String disableReason = "";

  /// Creates the check for an interface.
  ///
  /// @param confirmSeconds if [#confirm] is not called within this time, AF_XDP is disabled until
  ///   it is called, which protects the operator from losing access to the host; 0 disables the
  ///   timeout
  DeviceHealthCheck(String interfaceName, int confirmSeconds) {
    this.interfaceName = interfaceName;
    this.confirmSeconds = confirmSeconds;
    confirmed = confirmSeconds == 0;
  }

  /// Starts the confirmation timeout, unless it has started. Thread-safe.
  void startConfirmationTimeout() {
    if (confirmDeadlineNs.isEmpty()) {
      confirmDeadlineNs = OptionalLong.of(System.nanoTime() + confirmSeconds * 1_000_000_000L);
    }
  }

  /// Confirms that the host is still reachable, which cancels the confirmation timeout.
  /// Thread-safe.
  void confirm() {
    confirmed = true;
  }

  private boolean isConfirmationOverdue() {
    return !confirmed
        && confirmDeadlineNs.isPresent()
        && System.nanoTime() - confirmDeadlineNs.getAsLong() >= 0;
  }

  /// Records that AF_XDP receives no packets, so that every later [#check] requests that AF_XDP be
  /// disabled. Thread-safe.
  void disable(String reason) {
    disableReason = reason;
  }

  /// Records that traffic has stalled, so that a later [#check] requests that the XDP program and
  /// the sockets be recreated. Thread-safe.
  void reportStall(String reason) {
    stallReason = reason;
  }

  /// Returns the device's current problem, which has the kind `NONE` if the device is healthy. A
  /// reported stall is returned only once. The caller must hold the lock of the [DeviceSupervisor].
  ///
  /// @param activeQueueCount the number of active receive queues
  /// @param attachment the loaded XDP program, if any
  DeviceProblem check(
      NetworkSnapshot network, int activeQueueCount, Optional<Attachment> attachment) {
    Optional<Link> foundLink = network.link(interfaceName);
    if (hasExpiredOnBond || isConfirmationOverdue()) {
      hasExpiredOnBond |= foundLink.filter(link -> link.master() != 0).isPresent();
      return new DeviceProblem(
          DeviceProblem.Kind.ENDED,
          "connectivity to this host was not confirmed within " + confirmSeconds + " s",
          "if the host stayed reachable, "
              + (hasExpiredOnBond
                  ? ""
                  : OptionName.CONFIRMATION + " to reattach the XDP program, or ")
              + "restart without "
              + OptionName.XDP_CONFIRM);
    }
    if (!disableReason.isEmpty()) {
      return new DeviceProblem(
          DeviceProblem.Kind.ENDED,
          "AF_XDP receives no packets on " + interfaceName + ": " + disableReason,
          "if they arrive on another interface, select it with " + OptionName.INTERFACE);
    }
    if (foundLink.isEmpty()) {
      return needsRebuild("interface " + interfaceName + " was removed");
    }
    Link link = foundLink.get();
    if (attachment.isPresent() && attachment.get().interfaceIndex() != link.index()) {
      return needsRebuild("interface " + interfaceName + " was recreated");
    }
    if (attachment.isPresent() && attachment.get().queueCount() != activeQueueCount) {
      return needsRebuild(
          "interface %s has %d receive queues in use now instead of %d"
              .formatted(interfaceName, activeQueueCount, attachment.get().queueCount()));
    }
    if (!stallReason.isEmpty() && attachment.isPresent()) {
      String reason = stallReason;
      stallReason = "";
      return needsRebuild(reason);
    }
    if (!link.isUp()) {
      return paused(
          "interface " + interfaceName + " is down",
          "ip link set dev " + ShellWord.quoteIfNeeded(interfaceName) + " up");
    }
    if (!link.hasCarrier()) {
      return paused(
          "interface " + interfaceName + " has no carrier", "check the cable and the link partner");
    }
    return checkProgram(attachment);
  }

  private static DeviceProblem checkProgram(Optional<Attachment> attachment) {
    try {
      if (attachment.isEmpty() || attachment.get().isAttachedInKernel()) {
        return DeviceProblem.none();
      }
    } catch (KernelException e) {
      // The query failed, usually because the interface has just been removed. The next network
      // snapshot will then show the removal.
      return DeviceProblem.fromError(DeviceProblem.Kind.PAUSED, e);
    }
    return new DeviceProblem(
        DeviceProblem.Kind.DETACHED,
        "Vexor's XDP program was detached",
        "none needed: it is reattached automatically");
  }

  private static DeviceProblem needsRebuild(String outcome) {
    return new DeviceProblem(
        DeviceProblem.Kind.LOST, outcome, "none needed: AF_XDP is retried automatically");
  }

  private static DeviceProblem paused(String outcome, String remedy) {
    return new DeviceProblem(DeviceProblem.Kind.PAUSED, outcome, remedy);
  }
}
