package org.vexor.tpu.leader;

import java.util.List;
import java.util.Optional;

/// The leaders to send to at one instant.
///
/// @param estimate the current slot
/// @param targets distinct leaders, the most likely current one first
/// @param warm upcoming leaders to connect to in advance
/// @param troubles missing information, which may explain too few targets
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
