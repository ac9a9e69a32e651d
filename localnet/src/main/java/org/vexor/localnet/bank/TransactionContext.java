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
  private final LoadedAddresses loaded;
  private final List<Pubkey> keys;
  private final SlotHistory history;
  private final Function<Pubkey, Account> before;
  private final Consumer<String> log;
  private final Map<Pubkey, Account> changed = new HashMap<>();

  /// @param before looks up the state before the transaction, with [Account#EMPTY] for missing
  ///   accounts
  TransactionContext(
      Message message,
      LoadedAddresses loaded,
      SlotHistory history,
      Function<Pubkey, Account> before,
      Consumer<String> log) {
    this.message = message;
    this.loaded = loaded;
    keys = loaded.accountKeys(message);
    this.history = history;
    this.before = before;
    this.log = log;
  }

  SlotHistory history() {
    return history;
  }

  Account account(Pubkey key) {
    Account updated = changed.get(key);
    return updated == null ? before.apply(key) : updated;
  }

  void put(Pubkey key, Account account) throws InstructionFailure {
    Account previous = account(key);
    if (!isWritable(keys.indexOf(key)) && !account.equals(previous)) {
      throw account.lamports() != previous.lamports()
          ? InstructionFailure.named(
              "ReadonlyLamportChange", "instruction changed the balance of a read-only account")
          : InstructionFailure.named(
              "ReadonlyDataModified", "instruction modified data of a read-only account");
    }
    changed.put(key, account);
  }

  private boolean isWritable(int index) {
    int staticCount = message.accounts().size();
    if (index < message.requiredSignatures()) {
      return index < message.requiredSignatures() - message.readonlySigned();
    }
    return index < staticCount
        ? index < staticCount - message.readonlyUnsigned()
        : index < staticCount + loaded.writable().size();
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
    return keys.get(instruction.accountIndexes().at(index));
  }

  void requireSigner(Pubkey key) throws InstructionFailure {
    int index = keys.indexOf(key);
    if (index >= message.requiredSignatures()) {
      log.accept("signature of " + key + " is missing");
      throw InstructionFailure.named(
          "MissingRequiredSignature", "missing required signature for instruction");
    }
  }

  /// Returns the index of a changed account that is neither empty nor rent-exempt, or -1.
  int firstAccountBelowRent() {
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
