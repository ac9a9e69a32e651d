package org.vexor.packet.xdp.link;

import org.vexor.packet.PortException;

/// Limits the resets of a link over several processes. Implementations are thread-safe.
public interface ResetGuard {
  /// Remembers nothing, and forbids nothing.
  ResetGuard NONE = new ResetGuard() {};

  /// Called before XDP is attached.
  ///
  /// @throws PortException to forbid that
  default void check(String name) {}

  /// Called after an attach that has reset the link, or has found it without a carrier and so may
  /// have restarted its negotiation.
  default void onReset(String name) {}

  /// Returns whether an earlier process has reported a reset of this link.
  default boolean hasReset(String name) {
    return false;
  }

  /// Records whether a link is down for another reason than a reset, such as a pulled cable.
  default void setFaulty(String name, boolean isFaulty) {}

  /// Returns the last value of [#setFaulty], which may be from an earlier process.
  default boolean isFaulty(String name) {
    return false;
  }
}
