package org.vexor.tpu.leader;

/// An estimate of the current slot.
///
/// @param slot the most likely value
/// @param earliest the lower bound
/// @param latest the upper bound
/// @param basis the source of the estimate
/// @param ageNs the time since the source last reported a new slot; for [Basis#COASTING], since any
///   source did
public record SlotEstimate(long slot, long earliest, long latest, Basis basis, long ageNs) {
  /// The source of an estimate.
  public enum Basis {
    /// Received shreds.
    SHREDS,
    /// An RPC node, which may be answering with an unchanged slot.
    RPC,
    /// Extrapolation, because no source reports new slots, and no RPC node confirms a stall.
    COASTING
  }
}
