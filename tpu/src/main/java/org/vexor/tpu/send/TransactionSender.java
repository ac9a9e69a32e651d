package org.vexor.tpu.send;

import java.util.Collection;
import org.vexor.solana.Signature;

/// Sends transactions until they have landed or are too old. Any thread.
public interface TransactionSender extends AutoCloseable {
  /// The largest transaction there is, of version 1 (SIMD-0385); others have at most 1,232 bytes.
  int MAX_TRANSACTION_BYTES = 4_096;

  /// Takes a transaction, or says why not. What follows is told to the listener.
  Submission submit(SendRequest request);

  /// Sends a transaction to the current leaders without retrying or remembering it. It ends as
  /// [Ending#DELIVERED] or [Ending#UNDELIVERED]. The default only disables its retries.
  default Submission submitOnce(SendRequest request) {
    return submit(request.withRetries(0));
  }

  /// Says that it was seen in a block: it is not sent again.
  ///
  /// @return false when it is not under way
  boolean landed(Signature signature);

  /// Says that a block holds it which may still be dropped: until [#resume] it is not sent again.
  ///
  /// @return false when it is not under way, or this sender does not do that
  default boolean rest(Signature signature) {
    return false;
  }

  /// Sends it on as if no block had held it, at once if it has a retry left.
  ///
  /// @return false when it is not under way, or this sender does not do that
  default boolean resume(Signature signature) {
    return false;
  }

  /// Sends it once more to who leads now, retry or not: its owner asks for it.
  ///
  /// @return false when it is not under way, or this sender does not do that
  default boolean again(Signature signature) {
    return false;
  }

  /// Says that it is not wanted any more.
  ///
  /// @return false when it is not under way
  boolean cancel(Signature signature);

  /// Says that it has become too old to land, before its last valid slot told so.
  ///
  /// @return false when it is not under way
  boolean expire(Signature signature);

  /// Says which slot it is, so that what is too old is dropped; lower ones than before are ignored.
  void slot(long slot);

  /// Opens connections ahead, for leaders whose turn comes soon; those that are open stay so.
  void warm(Collection<TpuTarget> targets);

  /// Whether a connection to this target is open, so that what is sent now need not wait for one.
  boolean isConnected(TpuTarget target);

  /// Transactions under way.
  int pending();

  /// Ends all that is under way, and its connections.
  @Override
  void close();
}
