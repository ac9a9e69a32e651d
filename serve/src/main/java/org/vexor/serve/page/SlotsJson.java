package org.vexor.serve.page;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;
import org.vexor.turbine.block.SlotProgress;
import org.vexor.turbine.block.SlotProgress.Slot;
import org.vexor.turbine.verify.SlotLeaders;

/// Supplies the JSON of the dashboard topic `slots`: the progress of recent slots, the last
/// finalized slot, and the leaders of the recent and the next few leader windows.
///
/// @param newestFinal supplies the last finalized slot, or a negative number if it is unknown
public record SlotsJson(SlotProgress progress, LongSupplier newestFinal, SlotLeaders leaders)
    implements Supplier<com.fasterxml.jackson.databind.JsonNode> {
  private static final int SHOWN = 64;
  private static final int WINDOWS_AHEAD = 6;

  @Override
  public ObjectNode get() {
    List<Slot> all = progress.slots();
    List<Slot> last = all.subList(Math.max(0, all.size() - SHOWN), all.size());
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("final", newestFinal.getAsLong());
    ArrayNode slots = json.putArray("slots");
    for (Slot slot : last) {
      slots
          .addArray()
          .add(slot.slot())
          .add(slot.received())
          .add(slot.recovered())
          .add(slot.missing())
          .add(slot.state().ordinal())
          .add(TimeUnit.NANOSECONDS.toMillis(slot.tookNs()));
    }
    if (!last.isEmpty()) {
      leaders(json.putArray("leaders"), last.getFirst().slot(), last.getLast().slot());
    }
    return json;
  }

  private void leaders(ArrayNode json, long first, long newest) {
    int window = Epochs.LEADER_WINDOW_SLOTS;
    byte[] key = new byte[Pubkey.LENGTH];
    long end = newest / window + WINDOWS_AHEAD;
    for (long at = Math.max(first / window, newest / window - SHOWN); at <= end; at++) {
      if (leaders.leader(at * window, key)) {
        json.addArray().add(at * window).add(Pubkey.of(key).toString());
      }
    }
  }
}
