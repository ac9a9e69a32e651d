package org.vexor.packet.xdp.device;

import java.util.List;
import java.util.Optional;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;

/// The XDP modes to try on a device, in order of preference, and the current one. Not thread-safe:
/// callers hold the lock of the device's [DeviceSupervisor].
final class ModeFallback {
  private List<ModePlan> plans;
  private String downgradeReason = "";
  private Optional<KernelException> preferredModeFailure = Optional.empty();
  private int currentIndex;

  ModeFallback(List<ModePlan> plans) {
    this.plans = List.copyOf(plans);
  }

  ModePlan current() {
    return plans.get(currentIndex);
  }

  /// Returns the error with which the preferred (first) mode failed, or empty if that mode is
  /// current.
  Optional<KernelException> preferredModeFailure() {
    return currentIndex == 0 ? Optional.empty() : preferredModeFailure;
  }

  /// Returns the reason that was passed to the last successful [#downgrade], or an empty string.
  String downgradeReason() {
    return downgradeReason;
  }

  /// Moves to the next mode because the current one receives no packets. The current mode and those
  /// before it are discarded permanently.
  ///
  /// @return false if there is no later mode, in which case nothing changes
  boolean downgrade(String reason) {
    if (currentIndex + 1 == plans.size()) {
      return false;
    }
    plans = plans.subList(currentIndex + 1, plans.size());
    currentIndex = 0;
    downgradeReason = reason;
    return true;
  }

  /// Moves to the next mode if the error may be specific to the current one, and wraps around after
  /// the last mode. Drivers reject a mode with many different errnos, so every error of bind(2) or
  /// bpf(2) counts, except those known to be unrelated to the mode.
  ///
  /// @return whether it moved to a later mode; false if it did not move or wrapped around
  boolean fallBack(KernelException failure) {
    if (!mayBeModeSpecific(failure)) {
      return false;
    }
    if (currentIndex == 0) {
      preferredModeFailure = Optional.of(failure);
    }
    currentIndex = (currentIndex + 1) % plans.size();
    return currentIndex > 0;
  }

  private static boolean mayBeModeSpecific(KernelException failure) {
    return switch (failure.errno()) {
      // Missing permission, a conflict or a missing device: independent of the mode.
      case Errno.EPERM,
          Errno.EACCES,
          Errno.EBUSY,
          Errno.EEXIST,
          Errno.ENODEV,
          Errno.ENXIO,
          Errno.ENETDOWN ->
          false;
      default -> failure.call().equals("bind") || failure.call().equals("bpf");
    };
  }
}
