package org.vexor.serve.rpc;

/// The content of a `slotNotification`.
///
/// @param parent the slot of the parent block
/// @param root the highest finalized slot
public record SlotNotification(long slot, long parent, long root) {}
