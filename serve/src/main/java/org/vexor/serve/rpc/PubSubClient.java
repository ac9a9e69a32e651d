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

  private static final long THROTTLE_DELAY_NS = 1_000_000_000L;

  private final SocketClient socket;

  /// Counts the clients that are disconnected for exceeding a limit.
  private final Refusals refusals;

  /// The task that cancels each subscription, by subscription ID.
  private final Map<Long, Runnable> subscriptions = new HashMap<>();

  /// The IDs of new subscriptions that have not been sent to the client yet. The notifications of
  /// these subscriptions wait in `heldNotifications`.
  private final Set<Long> unsentIds = new HashSet<>();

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

  /// Adds a subscription with the task that cancels it. If the client has already disconnected,
  /// runs that task instead.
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

  /// Cancels all subscriptions, including any that are added later.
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
    unsentIds.add(id);
  }

  /// Sends a notification of the subscription `id`, or holds it if that ID has not been sent yet.
  /// Disconnects the client if the held notifications exceed the buffer limit.
  synchronized void send(long id, String notification) {
    if (!unsentIds.contains(id)) {
      socket.send(notification);
    } else if (heldBytes <= HttpLimits.DEFAULT.clientBufferBytes()) {
      heldNotifications.add(notification);
      heldBytes += notification.length();
    } else {
      refusals.add(Refusals.Limit.CLIENT_BUFFER);
      socket.close();
    }
  }

  /// Sends the response to a request, if there is a response, and then all held notifications.
  synchronized void respond(Optional<String> response) {
    response.ifPresent(socket::send);
    heldNotifications.forEach(socket::send);
    heldNotifications.clear();
    heldBytes = 0;
    unsentIds.clear();
  }

  /// Records whether the client's latest attempt to subscribe at the upstream RPC node was refused;
  /// see [#throttle].
  void setRefused(boolean isRefused) {
    wasRefused = isRefused;
  }

  /// Blocks for one second if the client's previous upstream subscription was refused. This limits
  /// the request rate of client SDKs, which retry a refused subscription immediately.
  void throttle() {
    if (wasRefused) {
      LockSupport.parkNanos(THROTTLE_DELAY_NS);
    }
  }

  /// Disconnects the client with a reason, because one of its subscriptions has failed.
  void closeWithError(String reason) {
    socket.closeWithError(reason);
  }
}
