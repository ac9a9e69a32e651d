package org.vexor.solana.vote;

import org.apiguardian.api.API;

/// A slot that was voted for, and the number of votes that confirm it.
///
/// @param confirmationCount 0..255; from 31 down to 1 in a full tower
@API(status = API.Status.MAINTAINED)
public record Lockout(long slot, int confirmationCount) {}
