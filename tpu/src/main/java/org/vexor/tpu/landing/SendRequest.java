package org.vexor.tpu.landing;

import java.net.InetAddress;
import java.util.Optional;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.tpu.send.Origin;

/// A transaction to send.
///
/// @param signature the transaction's first signature, which identifies it
/// @param transaction the signed wire bytes; not copied, so they must not be modified
/// @param lastValidSlot the last slot in which the caller expects that it can land; [#NO_LIMIT] if
///   unknown
/// @param retries the maximum number of automatic retries, or [#ANY]
/// @param client the address of the RPC client that has submitted it, if any
@SuppressWarnings("ArrayRecordComponent") // Requests are never compared.
public record SendRequest(
    Signature signature,
    byte[] transaction,
    long lastValidSlot,
    int retries,
    Optional<InetAddress> client) {
  /// The `lastValidSlot` of a request without a slot limit.
  public static final long NO_LIMIT = Long.MAX_VALUE;

  /// The `retries` of a request with unlimited retries.
  public static final int ANY = Integer.MAX_VALUE;

  public SendRequest {
    if (retries < 0) {
      throw new IllegalArgumentException("retries cannot be negative, got " + retries);
    }
  }

  /// A request with unlimited retries.
  public static SendRequest of(Signature signature, byte[] transaction, long lastValidSlot) {
    return new SendRequest(signature, transaction, lastValidSlot, ANY, Optional.empty());
  }

  /// Parses the transaction for its fee payer, which is [Pubkey#ZERO] if it is malformed.
  public Origin origin() {
    var view = new TransactionView();
    boolean isValid =
        view.parseExact(transaction, 0, transaction.length) == TransactionRefusal.NONE;
    return new Origin(
        isValid ? Pubkey.of(transaction, view.accountOffset(0)) : Pubkey.ZERO, client);
  }

  public SendRequest withRetries(int maxRetries) {
    return new SendRequest(signature, transaction, lastValidSlot, maxRetries, client);
  }

  public SendRequest withClient(Optional<InetAddress> address) {
    return new SendRequest(signature, transaction, lastValidSlot, retries, address);
  }
}
