package org.vexor.tpu.leader;

import org.apiguardian.api.API;

/// A source of the current slot.
@API(status = API.Status.MAINTAINED)
public enum SlotSource {
  /// Verified shreds, which show that the slot's leader is producing it.
  SHREDS,
  /// An RPC node's processed slot, which may lag.
  RPC
}
