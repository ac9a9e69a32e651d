package org.vexor.localnet.bank;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.CompiledInstruction;
import org.vexor.solana.transaction.Message;

/// The account changes of one transaction, which are committed together or not at all. Not
/// thread-safe.
final class TransactionContext {
  private final Message message;
  private final Function<Pubkey, Account> before;
  private final Consumer<String> log;
  private final Map<Pubkey, Account> changed = new HashMap<>();

  /// @param before looks up the state before the transaction, with [Account#EMPTY] for missing
  ///   accounts
  TransactionContext(Message message, Function<Pubkey, Account> before, Consumer<String> log) {
    this.message = message;
    this.before = before;
    this.log = log;
  }

  Account account(Pubkey key) {
    Account updated = changed.get(key);
    return updated == null ? before.apply(key) : updated;
  }

  void put(Pubkey key, Account account) {
    changed.put(key, account);
  }

  void log(String line) {
    log.accept(line);
  }

  /// Returns the key of an instruction's account.
  Pubkey key(CompiledInstruction instruction, int index) throws InstructionFailure {
    if (index >= instruction.accountIndexes().length()) {
      throw InstructionFailure.named(
          "NotEnoughAccountKeys", "insufficient account keys for instruction");
    }
    return message.accounts().get(instruction.accountIndexes().at(index));
  }

  void requireSigner(Pubkey key) throws InstructionFailure {
    int index = message.accounts().indexOf(key);
    if (index >= message.requiredSignatures()) {
      log.accept("signature of " + key + " is missing");
      throw InstructionFailure.named(
          "MissingRequiredSignature", "missing required signature for instruction");
    }
  }

  /// Returns the index of a changed account that is neither empty nor rent-exempt, or -1.
  int firstAccountBelowRent() {
    List<Pubkey> keys = message.accounts();
    for (int i = 0; i < keys.size(); i++) {
      Account updated = changed.get(keys.get(i));
      if (updated != null && updated.lamports() != 0 && !updated.isRentExempt()) {
        return i;
      }
    }
    return -1;
  }

  Map<Pubkey, Account> changed() {
    return changed;
  }
}
