package org.vexor.turbine.repair;

/// A data shred to request.
///
/// @param orLater whether to request the slot's highest shred from this index on, because its last
///   index is unknown
public record MissingShred(long slot, int index, boolean orLater) {}
