package org.vexor.node.cli.tpu;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.Instruction;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionConfig;
import org.vexor.solana.transaction.TransactionSigner;

/// Generates distinct signed transfers between two accounts; each moves one lamport more than the
/// previous one. If a size is requested, a memo pads each transaction to at most that size. For a
/// requested size above 1,232 bytes, the version 1 transaction format is used. Not thread-safe.
public final class TransferLoad {
  /// The maximum size of a legacy transaction (`PACKET_DATA_SIZE` of solana-packet).
  private static final int MAX_LEGACY_BYTES = 1_232;

  /// The maximum size of a version 1 transaction (SIMD-0385).
  private static final int MAX_V1_BYTES = 4_096;

  /// The address of version 2 of the SPL Memo program.
  private static final Pubkey MEMO_PROGRAM =
      Pubkey.fromBase58("MemoSq4gqABAXKb96qnH8TysNcWxMyWCqXgDLGmfcHr");

  private final TransactionSigner payer;
  private final Pubkey recipient;
  private final Hash blockhash;
  private final boolean usesV1Format;

  /// The length of the memo in bytes; negative if the transactions have no memo.
  private final int memoBytes;

  private long generatedCount;

  /// Creates a generator.
  ///
  /// @param bytes the transaction size, rounded down to the nearest size that can be encoded; 0 for
  ///   a transfer without a memo
  /// @throws IllegalArgumentException if `bytes` is neither 0 nor between the size of a transfer
  ///   without a memo and 4,096
  public TransferLoad(Keypair from, Hash blockhash, int bytes) {
    this.payer = TransactionSigner.of(new Ed25519Signer(from));
    this.recipient = Keypair.generate().publicKey();
    this.blockhash = blockhash;
    this.usesV1Format = bytes > MAX_LEGACY_BYTES;
    this.memoBytes = bytes == 0 ? -1 : memoLengthFor(bytes);
  }

  /// Returns the length of the longest memo with which a transaction has at most `bytes` bytes, or
  /// a negative number if not even an empty memo fits.
  private int memoLengthFor(int bytes) {
    // Measure a transfer of 1 lamport without a memo (-1).
    int minBytes = signTransfer(1, -1).lengthBytes();
    if (bytes < minBytes || bytes > MAX_V1_BYTES) {
      throw new IllegalArgumentException(
          "the transaction size must be "
              + minBytes
              + " to "
              + MAX_V1_BYTES
              + " bytes, not "
              + bytes);
    }
    int memoLength = bytes - signTransfer(1, 0).lengthBytes();
    // A longer memo may need a longer length prefix, so shorten it until the transaction fits.
    while (memoLength >= 0 && signTransfer(1, memoLength).lengthBytes() > bytes) {
      memoLength--;
    }
    return memoLength;
  }

  /// Builds and signs a transfer. A negative `memoLength` omits the memo instruction.
  private Transaction signTransfer(long lamports, int memoLength) {
    var builder =
        new MessageBuilder(payer.pubkey())
            .add(SystemProgram.transfer(payer.pubkey(), recipient, lamports));
    if (memoLength >= 0) {
      byte[] memo = new byte[memoLength];
      Arrays.fill(memo, "x".getBytes(StandardCharsets.US_ASCII)[0]);
      builder.add(new Instruction(MEMO_PROGRAM, List.of(), Octets.of(memo)));
    }
    Message message =
        usesV1Format
            ? builder.buildV1(blockhash, TransactionConfig.NONE)
            : builder.buildLegacy(blockhash);
    return Transaction.sign(message, List.of(payer));
  }

  /// Returns the next signed transfer.
  public Transaction next() {
    generatedCount++;
    return signTransfer(generatedCount, memoBytes);
  }
}
