package org.vexor.serve.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.vexor.turbine.store.ChainEntry;

/// Converts a gap in the finalized chain, a range of slots whose blocks could not be delivered, to
/// JSON. All outputs use these same fields.
public final class GapJson {
  private GapJson() {}

  /// Adds the fields to `object` and returns it.
  public static ObjectNode write(ChainEntry.Gap gap, ObjectNode object) {
    return object
        .put("first_slot", gap.firstSlot())
        .put("last_slot", gap.lastSlot())
        .put("reason", gap.reason().label());
  }
}
