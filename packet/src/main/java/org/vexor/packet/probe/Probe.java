package org.vexor.packet.probe;

import java.util.Optional;

/// The result of probing a system feature.
public sealed interface Probe {
  /// The feature works.
  ///
  /// @param how the mode in which it works, such as `native`; may be empty
  record Supported(String how) implements Probe {}

  /// The feature does not work.
  ///
  /// @param reason a description of the failure, with the relevant values
  /// @param remedy a suggested fix, or empty
  record Unsupported(Cause cause, String reason, String remedy) implements Probe {}

  /// Support could not be determined, for example for lack of permission.
  ///
  /// @param reason the reason
  record Unknown(String reason) implements Probe {}

  /// Returns this result if it is [Unsupported], and otherwise empty.
  default Optional<Unsupported> obstacle() {
    return this instanceof Unsupported unsupported ? Optional.of(unsupported) : Optional.empty();
  }
}
