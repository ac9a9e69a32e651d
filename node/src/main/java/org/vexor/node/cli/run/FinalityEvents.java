package org.vexor.node.cli.run;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import org.vexor.node.log.Timestamps;
import org.vexor.runtime.NodeListener;
import org.vexor.runtime.finality.FinalBlock;
import org.vexor.runtime.finality.FinalBlock.Evidence;
import org.vexor.serve.json.GapJson;
import org.vexor.turbine.store.ChainEntry;

/// Prints one line, as JSON or text, for each finalized block and for each gap in the finalized
/// chain. A gap is a range of slots for which the node could not obtain the finalized blocks. A
/// block whose certificate could not be verified is printed as an `unverified` event.
public final class FinalityEvents implements NodeListener {
  private static final double NS_PER_MS = 1e6;

  private final PrintWriter output;
  private final boolean json;

  /// Creates a listener that prints to `output`.
  ///
  /// @param output may be shared with [BlockEvents]; each line is written with a single call
  /// @param json true to print JSON objects, false to print text
  public FinalityEvents(PrintWriter output, boolean json) {
    this.output = output;
    this.json = json;
  }

  @Override
  public void finalized(FinalBlock block) {
    print(json ? withTime(toJson(block)) : toText(block));
  }

  @Override
  public void unverified(FinalBlock block) {
    finalized(block);
  }

  @Override
  public void gap(ChainEntry.Gap gap) {
    print(json ? withTime(toJson(gap)) : gap.describe());
  }

  @Override
  public void unverifiedGap(ChainEntry.Gap gap) {
    print(json ? withTime(toJson(gap).put("verified", false)) : "unverified " + gap.describe());
  }

  private static ObjectNode toJson(ChainEntry.Gap gap) {
    return GapJson.write(gap, JsonNodeFactory.instance.objectNode().put("event", "gap"));
  }

  private static String withTime(ObjectNode event) {
    return event.put("time", Timestamps.now()).toString();
  }

  private void print(String line) {
    output.println(line);
    output.flush();
  }

  private static ObjectNode toJson(FinalBlock block) {
    ObjectNode event = JsonNodeFactory.instance.objectNode();
    boolean isVerified = block.evidence() != Evidence.UNVERIFIED;
    event.put("event", isVerified ? "finalized" : "unverified");
    event.put("slot", block.block().slot());
    event.put("block_id", block.block().id().toString());
    if (isVerified) {
      event.put("finality", block.evidence().label()).put("verified", true);
    }
    // The total stake is 0 if the block has no verified certificate of its own.
    if (block.totalStake() > 0) {
      event.put("stake", block.stake());
      event.put("total_stake", block.totalStake());
    }
    block.finalityLatencyNs().ifPresent(ns -> event.put("ms_after_last_shred", ns / NS_PER_MS));
    // "by_slot" is the slot whose block footer carried the certificate.
    block.certificateSlot().ifPresent(slot -> event.put("by_slot", slot));
    // The parent slot is negative if it is unknown because the block has not been received.
    if (block.parentSlot() >= 0) {
      event.put("parent_slot", block.parentSlot());
    }
    return event;
  }

  private static String toText(FinalBlock block) {
    var text = new StringBuilder("slot " + block.block().slot());
    text.append(
        switch (block.evidence()) {
          case FAST -> " final: in one round, %.1f %% of stake".formatted(stakePercent(block));
          case SLOW -> " final: in two rounds, %.1f %% of stake".formatted(stakePercent(block));
          case ANCESTOR -> " final: ancestor of a finalized block";
          case UNVERIFIED -> " unverified: no validator set";
        });
    block
        .finalityLatencyNs()
        .ifPresent(ns -> text.append(", %.0f ms after its last shred".formatted(ns / NS_PER_MS)));
    block.certificateSlot().ifPresent(slot -> text.append(", certificate in slot ").append(slot));
    return text.toString();
  }

  private static double stakePercent(FinalBlock block) {
    return 100.0 * block.stake() / block.totalStake();
  }
}
