package org.vexor.packet.doctor;

import java.util.List;
import java.util.Optional;

/// The result of one diagnostic check of the process, the host or an interface. See [Doctor].
///
/// @param topic a stable identifier of the check, such as `io_uring_disabled`, unique per subject
/// @param subject the interface or other object that was checked; empty for the host or the process
/// @param state the severity
/// @param fact what was observed, including the measured values
/// @param meaning the consequence of the observation
/// @param remedies alternative fixes, best first; may be empty
public record Finding(
    String topic,
    Optional<String> subject,
    State state,
    String fact,
    String meaning,
    List<Remedy> remedies) {
  public Finding {
    remedies = List.copyOf(remedies);
  }

  /// Creates a finding about the host or the process.
  public static Finding of(
      String topic, State state, String fact, String meaning, Remedy... remedies) {
    return new Finding(topic, Optional.empty(), state, fact, meaning, List.of(remedies));
  }

  /// Creates a finding about an interface or another subject.
  public static Finding on(
      String subject, String topic, State state, String fact, String meaning, Remedy... remedies) {
    return new Finding(topic, Optional.of(subject), state, fact, meaning, List.of(remedies));
  }
}
