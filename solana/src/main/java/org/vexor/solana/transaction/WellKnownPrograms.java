package org.vexor.solana.transaction;

import org.vexor.solana.Pubkey;

/// Addresses of programs that are part of every cluster.
public final class WellKnownPrograms {
  /// The System Program, which creates accounts and transfers lamports.
  public static final Pubkey SYSTEM = Pubkey.ZERO;

  /// The Vote Program.
  public static final Pubkey VOTE =
      Pubkey.fromBase58("Vote111111111111111111111111111111111111111");

  /// The Compute Budget Program, which sets a transaction's compute unit price and limits.
  public static final Pubkey COMPUTE_BUDGET =
      Pubkey.fromBase58("ComputeBudget111111111111111111111111111111");

  /// The Address Lookup Table Program.
  public static final Pubkey ADDRESS_LOOKUP_TABLE =
      Pubkey.fromBase58("AddressLookupTab1e1111111111111111111111111");

  private WellKnownPrograms() {}
}
