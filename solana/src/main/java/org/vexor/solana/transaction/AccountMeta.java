package org.vexor.solana.transaction;

import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;

/// An account of an instruction, with its signer and writable flags.
@API(status = API.Status.STABLE)
public record AccountMeta(Pubkey pubkey, boolean signer, boolean writable) {
  /// Returns a writable signer account.
  public static AccountMeta writableSigner(Pubkey pubkey) {
    return new AccountMeta(pubkey, true, true);
  }

  /// Returns a read-only signer account.
  public static AccountMeta readonlySigner(Pubkey pubkey) {
    return new AccountMeta(pubkey, true, false);
  }

  /// Returns a writable account that does not sign.
  public static AccountMeta writable(Pubkey pubkey) {
    return new AccountMeta(pubkey, false, true);
  }

  /// Returns a read-only account that does not sign.
  public static AccountMeta readonly(Pubkey pubkey) {
    return new AccountMeta(pubkey, false, false);
  }
}
