package org.vexor.solana.transaction;

import java.util.List;
import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;
import org.vexor.solana.codec.WireWriter;

/// Instructions of the System Program, in solana-sdk's bincode layout.
@API(status = API.Status.STABLE)
public final class SystemProgram {
  private static final int TRANSFER = 2;
  private static final byte ADVANCE_NONCE = 4;

  private SystemProgram() {}

  /// Moves `lamports` (unsigned) from `from`, which signs, to `to`.
  public static Instruction transfer(Pubkey from, Pubkey to, long lamports) {
    return new Instruction(
        WellKnownPrograms.SYSTEM,
        List.of(AccountMeta.writableSigner(from), AccountMeta.writable(to)),
        transferData(lamports));
  }

  /// A transfer with a Solana Pay `reference` key (docs.solanapay.com/spec). The program ignores
  /// the key, which makes the transaction unique and searchable.
  ///
  /// @param reference any 32 bytes; need not be an account
  public static Instruction transfer(Pubkey from, Pubkey to, long lamports, Pubkey reference) {
    return new Instruction(
        WellKnownPrograms.SYSTEM,
        List.of(
            AccountMeta.writableSigner(from),
            AccountMeta.writable(to),
            AccountMeta.readonly(reference)),
        transferData(lamports));
  }

  private static Octets transferData(long lamports) {
    return Octets.of(new WireWriter(new byte[12]).u32(TRANSFER).u64(lamports).toByteArray());
  }

  /// Whether the transaction starts with `AdvanceNonceAccount`, so that its blockhash field is a
  /// durable nonce.
  public static boolean advancesNonce(TransactionView transaction) {
    InstructionCursor first = new InstructionCursor().wrap(transaction);
    if (!first.next() || first.dataLength() < 4) {
      return false;
    }
    byte[] bytes = transaction.bytes();
    int data = first.dataOffset();
    return first.programIndex() < transaction.accountCount()
        && WellKnownPrograms.SYSTEM.matches(bytes, transaction.accountOffset(first.programIndex()))
        && bytes[data] == ADVANCE_NONCE
        && bytes[data + 1] == 0
        && bytes[data + 2] == 0
        && bytes[data + 3] == 0;
  }
}
