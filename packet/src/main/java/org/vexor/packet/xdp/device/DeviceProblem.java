package org.vexor.packet.xdp.device;

import org.vexor.linux.KernelException;

/// The reason why AF_XDP is inactive on a device.
///
/// @param kind how the device recovers from the problem
/// @param outcome a description of the problem
/// @param remedy a suggested fix, or empty
record DeviceProblem(Kind kind, String outcome, String remedy) {
  enum Kind {
    /// The device is healthy.
    NONE,
    /// The link is down, has no carrier or cannot be queried, or the firewall does not admit a
    /// port. The sockets and the XDP program are kept.
    PAUSED,
    /// The XDP program must be reattached. The sockets are kept.
    DETACHED,
    /// The XDP program and the sockets must be recreated.
    LOST,
    /// The XDP program and the sockets are closed, and AF_XDP is not retried automatically. If the
    /// cause is that [XdpDevice#confirm] was not called in time, a late call restores AF_XDP.
    ENDED
  }

  private static final DeviceProblem NONE = new DeviceProblem(Kind.NONE, "", "");

  static DeviceProblem none() {
    return NONE;
  }

  /// Returns a problem that requires the XDP program and the sockets to be recreated. Its
  /// description and suggested fix are copied from `state`, in which AF_XDP is inactive.
  static DeviceProblem of(DeviceState state) {
    return new DeviceProblem(Kind.LOST, state.outcome(), state.remedy());
  }

  /// Returns the log message that announces the fallback to kernel sockets on the named interface.
  String logMessage(String interfaceName) {
    return "AF_XDP not in use on %s, falling back to kernel sockets: %s%s"
        .formatted(interfaceName, outcome, remedy.isEmpty() ? "" : "; fix: " + remedy);
  }

  static DeviceProblem fromError(Kind kind, KernelException error) {
    return new DeviceProblem(kind, error.failure(), error.remedy());
  }
}
