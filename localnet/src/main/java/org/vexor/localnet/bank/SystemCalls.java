package org.vexor.localnet.bank;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.CompiledInstruction;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.WellKnownPrograms;

/// Executes the system program's CreateAccount, Assign, Transfer and Allocate instructions
/// (solana-system-interface). Seeded and nonce accounts are not supported.
final class SystemCalls {
  private static final int CREATE_ACCOUNT = 0;
  private static final int ASSIGN = 1;
  private static final int TRANSFER = 2;
  private static final int ALLOCATE = 8;

  private static final int ALREADY_IN_USE = 0;
  private static final int NEGATIVE_LAMPORTS = 1;
  private static final int INVALID_LENGTH = 3;

  private static final long MOST_DATA_BYTES = 10 * 1024 * 1024;

  private SystemCalls() {}

  static void run(CompiledInstruction instruction, Trial trial) throws InstructionFailure {
    ByteBuffer data = ByteBuffer.wrap(instruction.data().bytes()).order(ByteOrder.LITTLE_ENDIAN);
    try {
      Pubkey first = trial.key(instruction, 0);
      int call = data.getInt();
      switch (call) {
        case CREATE_ACCOUNT -> {
          Pubkey made = trial.key(instruction, 1);
          long lamports = data.getLong();
          long space = data.getLong();
          if (trial.account(made).lamports() > 0) {
            trial.log("Create Account: account " + made + " already in use");
            throw InstructionFailure.custom(ALREADY_IN_USE);
          }
          allocate(trial, made, space);
          assign(trial, made, key(data));
          transfer(trial, first, made, lamports);
        }
        case ASSIGN -> assign(trial, first, key(data));
        case TRANSFER -> transfer(trial, first, trial.key(instruction, 1), data.getLong());
        case ALLOCATE -> allocate(trial, first, data.getLong());
        default -> {
          trial.log("the localnet does not support system instruction " + call);
          throw invalidData();
        }
      }
    } catch (BufferUnderflowException e) {
      throw invalidData();
    }
  }

  private static InstructionFailure invalidData() {
    return InstructionFailure.named("InvalidInstructionData", "invalid instruction data");
  }

  private static Pubkey key(ByteBuffer data) {
    byte[] key = new byte[Pubkey.LENGTH];
    data.get(key);
    return Pubkey.of(key);
  }

  private static void transfer(Trial trial, Pubkey from, Pubkey to, long lamports)
      throws InstructionFailure {
    trial.requireSigner(from);
    Account payer = trial.account(from);
    if (payer.data().length() > 0) {
      trial.log("Transfer: `from` must not carry data");
      throw InstructionFailure.named("InvalidArgument", "invalid program argument");
    }
    if (Long.compareUnsigned(lamports, payer.lamports()) > 0) {
      trial.log(
          "Transfer: insufficient lamports %d, need %s"
              .formatted(payer.lamports(), Long.toUnsignedString(lamports)));
      throw InstructionFailure.custom(NEGATIVE_LAMPORTS);
    }
    trial.put(from, payer.withLamports(payer.lamports() - lamports));
    Account payee = trial.account(to);
    trial.put(to, payee.withLamports(payee.lamports() + lamports));
  }

  private static void allocate(Trial trial, Pubkey key, long space) throws InstructionFailure {
    trial.requireSigner(key);
    Account account = trial.account(key);
    if (account.data().length() > 0 || !account.owner().equals(WellKnownPrograms.SYSTEM)) {
      trial.log("Allocate: account " + key + " already in use");
      throw InstructionFailure.custom(ALREADY_IN_USE);
    }
    if (space < 0 || space > MOST_DATA_BYTES) {
      trial.log(
          "Allocate: requested %s, max allowed %d"
              .formatted(Long.toUnsignedString(space), MOST_DATA_BYTES));
      throw InstructionFailure.custom(INVALID_LENGTH);
    }
    trial.put(
        key, new Account(account.lamports(), account.owner(), Octets.of(new byte[(int) space])));
  }

  private static void assign(Trial trial, Pubkey key, Pubkey owner) throws InstructionFailure {
    Account account = trial.account(key);
    if (!account.owner().equals(owner)) {
      trial.requireSigner(key);
      trial.put(key, new Account(account.lamports(), owner, account.data()));
    }
  }
}
