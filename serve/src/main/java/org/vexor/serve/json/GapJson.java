package org.vexor.serve.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.vexor.turbine.store.ChainEntry;

/// Converts a gap in the finalized chain to JSON. A gap is a range of slots whose blocks could not
/// be delivered. Every JSON output that reports a gap uses these fields.
public final class GapJson {
  private GapJson() {}

  /// Adds the fields of `gap` to `object`, and returns `object`.
  public static ObjectNode write(ChainEntry.Gap gap, ObjectNode object) {
    return object
        .put("first_slot", gap.firstSlot())
        .put("last_slot", gap.lastSlot())
        .put("reason", gap.reason().label());
  }
}
