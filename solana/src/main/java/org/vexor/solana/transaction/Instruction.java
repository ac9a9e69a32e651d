package org.vexor.solana.transaction;

import java.util.List;
import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;

/// A program invocation with account keys, which [MessageBuilder] compiles to indexes.
@API(status = API.Status.STABLE)
public record Instruction(Pubkey program, List<AccountMeta> accounts, Octets data) {
  public Instruction {
    accounts = List.copyOf(accounts);
  }
}
