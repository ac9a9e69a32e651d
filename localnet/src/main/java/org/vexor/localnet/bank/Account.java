package org.vexor.localnet.bank;

import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.WellKnownPrograms;

/// The state of an account. Immutable.
///
/// @param owner the program that may modify it
public record Account(long lamports, Pubkey owner, Octets data) {
  /// The metadata size that counts towards rent (ACCOUNT_STORAGE_OVERHEAD in solana-rent).
  private static final long OVERHEAD_BYTES = 128;

  /// Two years of rent, which makes an account rent-exempt (solana-rent).
  private static final long LAMPORTS_PER_BYTE = 2 * 3_480;

  /// The state of an account that does not exist.
  static final Account EMPTY = new Account(0, WellKnownPrograms.SYSTEM, Octets.EMPTY);

  /// Returns a system-owned account without data.
  public static Account wallet(long lamports) {
    return EMPTY.withLamports(lamports);
  }

  Account withLamports(long newLamports) {
    return new Account(newLamports, owner, data);
  }

  /// Returns the rent-exempt minimum balance.
  ///
  /// @param dataBytes the length of the account's data
  public static long minimumLamports(long dataBytes) {
    return (OVERHEAD_BYTES + dataBytes) * LAMPORTS_PER_BYTE;
  }

  boolean isRentExempt() {
    return lamports >= minimumLamports(data.length());
  }
}
