package org.vexor.solana.vote;

/// A slot that was voted for, and the number of votes that confirm it.
///
/// @param confirmationCount 0..255; from 31 down to 1 in a full tower
public record Lockout(long slot, int confirmationCount) {}
