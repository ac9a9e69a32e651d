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
final class SystemProgramProcessor {
  private static final int CREATE_ACCOUNT = 0;
  private static final int ASSIGN = 1;
  private static final int TRANSFER = 2;
  private static final int ALLOCATE = 8;
  private static final int LAST_TAG = 13; // CreateAccountAllowPrefund

  private static final int ALREADY_IN_USE = 0;
  private static final int NEGATIVE_LAMPORTS = 1;
  private static final int INVALID_LENGTH = 3;

  private static final long MAX_DATA_BYTES = 10 * 1024 * 1024;

  private SystemProgramProcessor() {}

  static void run(CompiledInstruction instruction, TransactionContext context)
      throws InstructionFailure {
    ByteBuffer data = ByteBuffer.wrap(instruction.data().bytes()).order(ByteOrder.LITTLE_ENDIAN);
    try {
      // As in Agave, an unknown instruction is reported before a missing account.
      int tag = data.getInt();
      if (tag < 0 || tag > LAST_TAG) {
        throw InstructionFailure.invalidData();
      }
      Pubkey first = context.key(instruction, 0);
      switch (tag) {
        case CREATE_ACCOUNT -> {
          Pubkey created = context.key(instruction, 1);
          long lamports = data.getLong();
          long space = data.getLong();
          if (context.account(created).lamports() > 0) {
            context.log("Create Account: account " + created + " already in use");
            throw InstructionFailure.custom(ALREADY_IN_USE);
          }
          allocate(context, created, space);
          assign(context, created, key(data));
          transfer(context, first, created, lamports);
        }
        case ASSIGN -> assign(context, first, key(data));
        case TRANSFER -> transfer(context, first, context.key(instruction, 1), data.getLong());
        case ALLOCATE -> allocate(context, first, data.getLong());
        default -> {
          context.log("the localnet does not support system instruction " + tag);
          throw InstructionFailure.invalidData();
        }
      }
    } catch (BufferUnderflowException e) {
      throw InstructionFailure.invalidData();
    }
  }

  private static Pubkey key(ByteBuffer data) {
    byte[] key = new byte[Pubkey.LENGTH];
    data.get(key);
    return Pubkey.of(key);
  }

  static void transfer(TransactionContext context, Pubkey from, Pubkey to, long lamports)
      throws InstructionFailure {
    context.requireSigner(from);
    Account payer = context.account(from);
    if (payer.data().length() > 0) {
      context.log("Transfer: `from` must not carry data");
      throw InstructionFailure.invalidArgument();
    }
    if (Long.compareUnsigned(lamports, payer.lamports()) > 0) {
      context.log(
          "Transfer: insufficient lamports %s, need %s"
              .formatted(payer.lamports(), Long.toUnsignedString(lamports)));
      throw InstructionFailure.custom(NEGATIVE_LAMPORTS);
    }
    context.put(from, payer.withLamports(payer.lamports() - lamports));
    Account payee = context.account(to);
    context.put(to, payee.withLamports(payee.lamports() + lamports));
  }

  private static void allocate(TransactionContext context, Pubkey key, long space)
      throws InstructionFailure {
    context.requireSigner(key);
    Account account = context.account(key);
    if (account.data().length() > 0 || !account.owner().equals(WellKnownPrograms.SYSTEM)) {
      context.log("Allocate: account " + key + " already in use");
      throw InstructionFailure.custom(ALREADY_IN_USE);
    }
    if (space < 0 || space > MAX_DATA_BYTES) {
      context.log(
          "Allocate: requested %s, max allowed %s"
              .formatted(Long.toUnsignedString(space), MAX_DATA_BYTES));
      throw InstructionFailure.custom(INVALID_LENGTH);
    }
    context.put(
        key, new Account(account.lamports(), account.owner(), Octets.of(new byte[(int) space])));
  }

  private static void assign(TransactionContext context, Pubkey key, Pubkey owner)
      throws InstructionFailure {
    Account account = context.account(key);
    if (!account.owner().equals(owner)) {
      context.requireSigner(key);
      context.put(key, new Account(account.lamports(), owner, account.data()));
    }
  }
}
