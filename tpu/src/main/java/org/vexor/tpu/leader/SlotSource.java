package org.vexor.tpu.leader;

/// A source of the current slot.
public enum SlotSource {
  /// Verified shreds, which show that the slot's leader is producing it.
  SHREDS,
  /// An RPC node's processed slot, which may lag.
  RPC
}
