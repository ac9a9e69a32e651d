package org.vexor.serve.rpc;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.vexor.serve.http.HttpLimits;
import org.vexor.serve.http.Refusals;
import org.vexor.serve.http.SocketClient;

/// A WebSocket client and its subscriptions. Thread-safe.
final class PubSubClient {
  static final int MAX_SUBSCRIPTIONS = 1_000;

  private static final long THROTTLE_NS = 1_000_000_000L;

  private final SocketClient socket;
  private final Refusals refusals;

  /// The task that cancels each subscription, by subscription ID.
  private final Map<Long, Runnable> subscriptions = new HashMap<>();

  /// The subscriptions whose ID the client has not received yet. Their notifications wait in
  /// `heldNotifications`.
  private final Set<Long> unannounced = new HashSet<>();

  private final List<String> heldNotifications = new ArrayList<>();
  private long heldBytes;
  private boolean isClosed;
  private volatile boolean wasRefused;

  PubSubClient(SocketClient socket, Refusals refusals) {
    this.socket = socket;
    this.refusals = refusals;
  }

  synchronized boolean isFull() {
    return subscriptions.size() >= MAX_SUBSCRIPTIONS;
  }

  /// Adds a subscription, or cancels it if the client has disconnected.
  void add(long id, Runnable cancel) {
    synchronized (this) {
      if (!isClosed) {
        subscriptions.put(id, cancel);
        return;
      }
    }
    cancel.run();
  }

  /// Cancels a subscription; returns false if it does not exist.
  boolean remove(long id) {
    Runnable cancel;
    synchronized (this) {
      cancel = subscriptions.remove(id);
    }
    if (cancel != null) {
      cancel.run();
    }
    return cancel != null;
  }

  /// Cancels all subscriptions.
  void close() {
    List<Long> ids;
    synchronized (this) {
      isClosed = true;
      ids = List.copyOf(subscriptions.keySet());
    }
    ids.forEach(this::remove);
  }

  /// Holds back the notifications of a new subscription until [#respond] has sent its ID.
  synchronized void holdNotifications(long id) {
    unannounced.add(id);
  }

  synchronized void send(long id, String notification) {
    if (!unannounced.contains(id)) {
      socket.send(notification);
    } else if (heldBytes <= HttpLimits.DEFAULT.clientBufferBytes()) {
      heldNotifications.add(notification);
      heldBytes += notification.length();
    } else {
      refusals.add(Refusals.Limit.CLIENT_BUFFER);
      socket.close();
    }
  }

  /// Sends a response, if there is one, and then the notifications that were held for it.
  synchronized void respond(Optional<String> response) {
    response.ifPresent(socket::send);
    heldNotifications.forEach(socket::send);
    heldNotifications.clear();
    heldBytes = 0;
    unannounced.clear();
  }

  /// Records whether the client's latest attempt to subscribe at the upstream RPC node was refused;
  /// see [#throttle].
  void setRefused(boolean isRefused) {
    wasRefused = isRefused;
  }

  /// Blocks for a second if the previous subscription was refused, because client SDKs retry a
  /// refused subscription at once.
  void throttle() {
    if (wasRefused) {
      LockSupport.parkNanos(THROTTLE_NS);
    }
  }
}
