package org.vexor.serve.rpc;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.vexor.solana.Signature;

/// Supplies the data for WebSocket subscriptions. Thread-safe.
public interface SubscriptionSource {
  /// The WebSocket to an upstream RPC node. No method blocks or calls back.
  interface Upstream {
    /// Queues a message; returns false if the queue is full or the connection has failed.
    boolean send(String text);

    /// Fails the connection, so that it is replaced.
    void disconnect(String reason);

    /// Whether the node has sent something, if only a pong, in the last two seconds.
    boolean isResponsive();

    /// Removes the secrets of the node's URL from a text that the node has sent.
    String redact(String text);

    /// Reports that the connection has been silent, and that a probe begins.
    default void onProbe() {}

    /// Reports why notifications do not arrive; empty if they do, or if none is due.
    default void onResult(Optional<String> failure) {}
  }

  /// The response of an RPC node that is far behind. Its statuses hold, but an absent one says
  /// nothing.
  final class StaleResponseException extends IOException {
    private final transient List<Optional<TransactionStatus>> statuses;

    public StaleResponseException(long lagSlots, List<Optional<TransactionStatus>> statuses) {
      super("the RPC node that responded is " + lagSlots + " slots behind");
      this.statuses = statuses;
    }

    public List<Optional<TransactionStatus>> statuses() {
      return statuses;
    }
  }

  /// The WebSocket over which subscriptions are forwarded; the source reports its events to the
  /// [Subscribers]. A source without one calls [Subscribers#onSlot].
  default Optional<Upstream> upstream() {
    return Optional.empty();
  }

  /// Returns the last known status of a transaction, without blocking.
  Optional<TransactionStatus> cachedStatus(Signature signature);

  /// The number of signatures for which [#currentStatuses] needs only one call.
  default int maxSignatures() {
    return 256;
  }

  /// Returns the current status of each transaction. May block.
  default List<Optional<TransactionStatus>> currentStatuses(List<Signature> signatures)
      throws IOException {
    return signatures.stream().map(this::cachedStatus).toList();
  }

  /// Registers the subscribers, which the source then notifies from its own threads. Called once.
  void attach(Subscribers subscribers);
}
