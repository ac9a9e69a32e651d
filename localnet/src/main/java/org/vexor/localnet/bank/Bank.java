package org.vexor.localnet.bank;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.CompiledInstruction;
import org.vexor.solana.transaction.ComputeBudget;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.WellKnownPrograms;

/// The account state after one block. One thread executes the block's transactions; after that, any
/// thread may read it.
public final class Bank {
  /// The base fee (solana-fee-structure).
  public static final long LAMPORTS_PER_SIGNATURE = 5_000;

  private static final Pubkey MEMO =
      Pubkey.fromBase58("MemoSq4gqABAXKb96qnH8TysNcWxMyWCqXgDLGmfcHr");

  private static final List<Pubkey> PROGRAMS =
      List.of(
          WellKnownPrograms.SYSTEM,
          WellKnownPrograms.ADDRESS_LOOKUP_TABLE,
          WellKnownPrograms.VOTE,
          WellKnownPrograms.COMPUTE_BUDGET,
          MEMO);

  /// The rooted state, shared by all banks.
  private final Map<Pubkey, Account> rootedAccounts;

  private final SlotHistory history;
  private final Map<Pubkey, Account> changed = new HashMap<>();
  private final Map<Signature, String> errors = new HashMap<>();
  private volatile @Nullable Bank parent;

  private Bank(Map<Pubkey, Account> rootedAccounts, SlotHistory history, @Nullable Bank parent) {
    this.rootedAccounts = rootedAccounts;
    this.history = history;
    this.parent = parent;
  }

  /// Creates the genesis bank.
  public static Bank genesis(Map<Pubkey, Account> accounts) {
    return new Bank(new ConcurrentHashMap<>(accounts), SlotHistory.GENESIS, null);
  }

  /// Creates a child bank for the block of a later slot.
  public Bank next(long slot) {
    return new Bank(rootedAccounts, history.next(slot), this);
  }

  /// Returns an account, or empty if it has no lamports.
  public Optional<Account> account(Pubkey key) {
    return Optional.of(find(key)).filter(account -> account.lamports() != 0);
  }

  private Account find(Pubkey key) {
    for (Bank bank = this; bank != null; bank = bank.parent) {
      Account account = bank.changed.get(key);
      if (account != null) {
        return account;
      }
    }
    return rootedAccounts.getOrDefault(key, Account.EMPTY);
  }

  /// Returns the error of a failed transaction in this block, as JSON.
  public Optional<String> error(Signature signature) {
    return Optional.ofNullable(errors.get(signature));
  }

  /// Resolves a message's address table lookups in this bank's slot.
  public LoadedAddresses loadAddresses(Message message) {
    return LoadedAddresses.of(message, this::account, history);
  }

  /// Returns the sum of a message's base fee and priority fee in lamports (unsigned, saturating),
  /// or empty if its compute budget is invalid.
  public static OptionalLong fee(Message message) {
    return ComputeBudget.of(message) instanceof ComputeBudget.Valid budget
        ? OptionalLong.of(fee(message, budget))
        : OptionalLong.empty();
  }

  private static long fee(Message message, ComputeBudget.Valid budget) {
    long base = LAMPORTS_PER_SIGNATURE * message.requiredSignatures();
    long total = base + budget.priorityFeeLamports();
    return Long.compareUnsigned(total, base) < 0 ? -1 : total;
  }

  /// Charges a transaction's fee and executes it.
  public Outcome execute(Transaction transaction) {
    Map<Pubkey, Account> result = new HashMap<>();
    Outcome outcome = execute(transaction, line -> {}, result);
    changed.putAll(result);
    outcome
        .error()
        .filter(error -> outcome.isCharged())
        .ifPresent(error -> errors.put(transaction.signatures().getFirst(), error));
    return outcome;
  }

  /// Simulates a transaction against this bank, without changing it.
  ///
  /// @param log receives the program logs
  public Outcome simulate(Transaction transaction, Consumer<String> log) {
    return execute(transaction, log, new HashMap<>());
  }

  private Outcome execute(
      Transaction transaction, Consumer<String> log, Map<Pubkey, Account> result) {
    Message message = transaction.message();
    LoadedAddresses loaded = loadAddresses(message);
    if (loaded.error().isPresent()) {
      return Outcome.refused('"' + loaded.error().get() + '"');
    }
    ComputeBudget.Result budget = ComputeBudget.of(message);
    if (budget instanceof ComputeBudget.Invalid invalid) {
      return Outcome.refused(invalid.error().toString());
    }
    long fee = fee(message, (ComputeBudget.Valid) budget);
    Pubkey payerKey = message.accounts().getFirst();
    Account payer = find(payerKey);
    if (payer.lamports() == 0) {
      return Outcome.refused("\"AccountNotFound\"");
    }
    if (!payer.owner().equals(WellKnownPrograms.SYSTEM)) {
      return Outcome.refused("\"InvalidAccountForFee\"");
    }
    if (Long.compareUnsigned(payer.lamports(), fee) < 0) {
      return Outcome.refused("\"InsufficientFundsForFee\"");
    }
    Account charged = payer.withLamports(payer.lamports() - fee);
    if (charged.lamports() != 0 && !charged.isRentExempt()) {
      return Outcome.refused(insufficientFundsForRent(0));
    }
    result.put(payerKey, charged);
    TransactionContext context =
        new TransactionContext(
            message, loaded, history, key -> key.equals(payerKey) ? charged : find(key), log);
    Outcome outcome = run(message, context);
    if (outcome.error().isEmpty()) {
      result.putAll(context.changed());
    }
    return outcome;
  }

  private static Outcome run(Message message, TransactionContext context) {
    List<CompiledInstruction> instructions = message.instructions();
    for (CompiledInstruction instruction : instructions) {
      Pubkey program = message.accounts().get(instruction.programIndex());
      if (!PROGRAMS.contains(program)) {
        return Outcome.failed("\"ProgramAccountNotFound\"");
      }
    }
    for (int i = 0; i < instructions.size(); i++) {
      Pubkey program = message.accounts().get(instructions.get(i).programIndex());
      context.log("Program " + program + " invoke [1]");
      try {
        if (program.equals(WellKnownPrograms.SYSTEM)) {
          SystemProgramProcessor.run(instructions.get(i), context);
        } else if (program.equals(WellKnownPrograms.ADDRESS_LOOKUP_TABLE)) {
          new LookupTableProcessor(instructions.get(i), context).run();
        }
        context.log("Program " + program + " success");
      } catch (InstructionFailure e) {
        context.log("Program " + program + " failed: " + e.getMessage());
        return Outcome.failed("{\"InstructionError\":[%s,%s]}".formatted(i, e.json()));
      }
    }
    int index = context.firstAccountBelowRent();
    return index < 0 ? Outcome.SUCCESS : Outcome.failed(insufficientFundsForRent(index));
  }

  private static String insufficientFundsForRent(int index) {
    return "{\"InsufficientFundsForRent\":{\"account_index\":" + index + "}}";
  }

  /// Roots this bank: merges it and its ancestors into the shared state, which shortens lookups.
  /// Call it from one thread at a time; concurrent reads are safe.
  public void settle() {
    Bank parentBank = parent;
    if (parentBank != null) {
      parentBank.settle();
      parent = null;
    }
    rootedAccounts.putAll(changed);
  }
}
