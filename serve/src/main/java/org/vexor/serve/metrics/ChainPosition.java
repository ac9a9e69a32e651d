package org.vexor.serve.metrics;

import java.util.Optional;
import org.vexor.runtime.NodeContext;

/// How far a node has followed the chain: its newest slot, its last finalized slot and its lag.
/// Thread-safe.
public record ChainPosition(NodeContext node) {
  /// The last slot with a verified finalization certificate, if any.
  public Optional<Long> finalizedSlot() {
    return node.finality().metrics().lastVerified().map(last -> last.block().slot());
  }

  /// The number of slots by which [#finalizedSlot] is behind the cluster.
  public Optional<Long> finalityLag() {
    return finalizedSlot().map(slot -> Math.max(0, node.clusterSlot() - slot));
  }

  void write(Exposition out) {
    long newestSlot = node.receiver().newestSlot();
    if (newestSlot >= 0) {
      out.gauge("vexor_newest_slot", "Highest slot of a verified shred").add(newestSlot);
      out.gauge(
              "vexor_slot_lag_slots", "Slots from the newest verified shred to the cluster's slot")
          .add(Math.max(0, node.clusterSlot() - newestSlot));
    }
    finalityLag()
        .ifPresent(
            lag ->
                out.gauge(
                        "vexor_finality_lag_slots",
                        "Slots from the last finalized block to the cluster's slot")
                    .add(lag));
  }

  /// A one-line summary of the node's progress and readiness, for the log.
  public String summary() {
    long newestSlot = node.receiver().newestSlot();
    return "summary: newest slot %s, finalized %s, %d blocks complete, %d slots abandoned, %s"
        .formatted(
            newestSlot < 0 ? "none" : newestSlot,
            finalizedSlot().map(Object::toString).orElse("none"),
            node.receiver().finishedBlocks(),
            node.receiver().abandonedSlots(),
            node.notReadyReason().map(reason -> "not ready: " + reason).orElse("ready"));
  }
}
