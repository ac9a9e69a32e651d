package org.vexor.tpu.leader;

import java.util.List;
import java.util.Optional;

/// The leaders to send to at one instant.
///
/// @param estimate the current slot; empty if it is unknown
/// @param targets the distinct leaders to send to, starting with the one most likely to be current
/// @param warm upcoming leaders to connect to in advance
/// @param troubles problems, such as a missing schedule or address, that may explain why there are
///   too few targets
public record LeaderPlan(
    Optional<SlotEstimate> estimate,
    List<PlannedLeader> targets,
    List<PlannedLeader> warm,
    List<Trouble> troubles) {
  public LeaderPlan {
    targets = List.copyOf(targets);
    warm = List.copyOf(warm);
    troubles = List.copyOf(troubles);
  }
}
