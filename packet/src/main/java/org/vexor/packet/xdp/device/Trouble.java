package org.vexor.packet.xdp.device;

import org.vexor.linux.KernelException;

/// The reason why AF_XDP is inactive on a device.
///
/// @param kind the required recovery
/// @param outcome a description
/// @param remedy a suggested fix, or empty
record Trouble(Kind kind, String outcome, String remedy) {
  enum Kind {
    NONE,
    /// The link is down. The sockets and the program are kept.
    PAUSED,
    /// The program must be reattached. The sockets are kept.
    DETACHED,
    /// The program and the sockets must be rebuilt.
    LOST,
    /// Like `LOST`, but without automatic recovery.
    ENDED
  }

  private static final Trouble NONE = new Trouble(Kind.NONE, "", "");

  static Trouble none() {
    return NONE;
  }

  /// Returns the problem that a state describes.
  static Trouble now(DeviceState state) {
    return new Trouble(Kind.LOST, state.outcome(), state.remedy());
  }

  /// Returns the log message.
  String text(String device) {
    return "AF_XDP not in use on %s, falling back to kernel sockets: %s%s"
        .formatted(device, outcome, remedy.isEmpty() ? "" : "; fix: " + remedy);
  }

  static Trouble refused(Kind kind, KernelException refusal) {
    return new Trouble(kind, refusal.failure(), refusal.remedy());
  }
}
