package org.vexor.turbine.repair;

/// A data shred to request from a repair peer.
///
/// @param orLater if true, the slot's last index is unknown, and the request is for the highest
///   shred that the peer has, provided that its index is at least `index`
public record MissingShred(long slot, int index, boolean orLater) {}
