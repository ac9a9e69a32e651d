package org.vexor.tpu.send;

import org.vexor.solana.Pubkey;

/// The transactions that wait for their first attempt to one leader.
///
/// @param feePayer the fee payer that has most of them
public record Backlog(int count, Pubkey feePayer, int feePayerCount) {}
