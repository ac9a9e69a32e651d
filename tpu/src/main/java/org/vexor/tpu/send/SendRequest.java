package org.vexor.tpu.send;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;

/// A transaction to send.
///
/// @param signature the transaction's first signature, which identifies it
/// @param transaction the signed wire bytes; not copied, so they must not be modified
/// @param lastValidSlot the slot after which the transaction is no longer sent; [#NO_LIMIT] if
///   unknown
/// @param targets the leaders for the first send; empty to use the sender's [LeaderSource]
/// @param retries the maximum number of automatic retries, or [#ANY]
/// @param connection the remote address of the RPC client that has submitted it, if any
@SuppressWarnings("ArrayRecordComponent") // Requests are never compared.
public record SendRequest(
    Signature signature,
    byte[] transaction,
    long lastValidSlot,
    Priority priority,
    List<TpuTarget> targets,
    int retries,
    Optional<InetSocketAddress> connection) {
  /// The `lastValidSlot` of a request without a slot limit, to which only the sender's timeout
  /// applies.
  public static final long NO_LIMIT = Long.MAX_VALUE;

  /// The `retries` of a request with unlimited retries.
  public static final int ANY = Integer.MAX_VALUE;

  public SendRequest {
    targets = List.copyOf(targets);
    if (retries < 0) {
      throw new IllegalArgumentException("retries cannot be negative, got " + retries);
    }
  }

  /// A request with unlimited retries.
  public SendRequest(
      Signature signature,
      byte[] transaction,
      long lastValidSlot,
      Priority priority,
      List<TpuTarget> targets) {
    this(signature, transaction, lastValidSlot, priority, targets, ANY, Optional.empty());
  }

  /// A request with normal priority and unlimited retries, for the current leaders.
  public static SendRequest of(Signature signature, byte[] transaction, long lastValidSlot) {
    return new SendRequest(signature, transaction, lastValidSlot, Priority.NORMAL, List.of());
  }

  /// Parses the transaction for its fee payer, which is [Pubkey#ZERO] if it is malformed.
  public Origin origin() {
    var view = new TransactionView();
    boolean isValid =
        view.parseExact(transaction, 0, transaction.length) == TransactionRefusal.NONE;
    return new Origin(
        isValid ? Pubkey.of(transaction, view.accountOffset(0)) : Pubkey.ZERO, connection);
  }

  public SendRequest withTargets(List<TpuTarget> newTargets) {
    return new SendRequest(
        signature, transaction, lastValidSlot, priority, newTargets, retries, connection);
  }

  public SendRequest withRetries(int maxRetries) {
    return new SendRequest(
        signature, transaction, lastValidSlot, priority, targets, maxRetries, connection);
  }

  public SendRequest withConnection(Optional<InetSocketAddress> remote) {
    return new SendRequest(
        signature, transaction, lastValidSlot, priority, targets, retries, remote);
  }
}
