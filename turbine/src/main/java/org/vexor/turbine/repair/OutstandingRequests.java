package org.vexor.turbine.repair;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/// Requests that await a response, by nonce. Bounded by the request rate. Not thread-safe.
final class OutstandingRequests {
  /// A response is still accepted after its timeout, up to this age.
  private static final long MAX_AGE_NS = TimeUnit.SECONDS.toNanos(2);

  /// What a request is for.
  interface Purpose {
    /// Takes a response without its nonce, and returns whether it matches the request.
    boolean accept(byte[] response, long nowNs);

    /// Whether a timeout counts against the peer; false if the requested shred may not exist.
    default boolean expectsResponse() {
      return false;
    }

    /// Called when the peer sent a ping instead of a response.
    default void dropped(long nowNs) {}
  }

  private static final class Request {
    private final WarmPeer peer;
    private final Purpose purpose;
    private final long sentNs;
    private final long deadlineNs;
    private boolean isSettled;

    private Request(WarmPeer peer, Purpose purpose, long nowNs) {
      this.peer = peer;
      this.purpose = purpose;
      sentNs = nowNs;
      deadlineNs = nowNs + peer.timeoutNs();
    }
  }

  private final Map<Integer, Request> byNonce = new LinkedHashMap<>();
  private final PriorityQueue<Request> byDeadline =
      new PriorityQueue<>((a, b) -> Long.signum(a.deadlineNs - b.deadlineNs));
  private int inFlight;

  void add(int nonce, WarmPeer peer, Purpose purpose, long nowNs) {
    var request = new Request(peer, purpose, nowNs);
    byNonce.put(nonce, request);
    byDeadline.add(request);
    peer.sent(nowNs);
    inFlight++;
  }

  /// Returns whether the response matches a request.
  boolean respond(int nonce, byte[] response, long nowNs) {
    Request request = byNonce.get(nonce);
    if (request == null || !request.purpose.accept(response, nowNs)) {
      return false;
    }
    byNonce.remove(nonce);
    settle(request);
    request.peer.responded(request.sentNs, nowNs);
    return true;
  }

  /// Handles a ping from a peer, which has then probably dropped the requests in flight.
  void pinged(WarmPeer peer, long nowNs) {
    for (Request request : byNonce.values()) {
      if (request.peer == peer) {
        if (!peer.isResponsive()) {
          peer.responded(request.sentNs, nowNs);
        }
        if (settle(request)) {
          request.purpose.dropped(nowNs);
        }
      }
    }
  }

  /// Returns how many requests timed out.
  int expire(long nowNs) {
    int expired = 0;
    while (!byDeadline.isEmpty() && nowNs - byDeadline.element().deadlineNs >= 0) {
      Request request = byDeadline.remove();
      if (settle(request) && request.purpose.expectsResponse()) {
        request.peer.timedOut(nowNs);
        expired++;
      }
    }
    Iterator<Request> oldest = byNonce.values().iterator();
    while (oldest.hasNext() && nowNs - oldest.next().sentNs > MAX_AGE_NS) {
      oldest.remove();
    }
    return expired;
  }

  private boolean settle(Request request) {
    if (request.isSettled) {
      return false;
    }
    request.isSettled = true;
    request.peer.settled();
    inFlight--;
    return true;
  }

  int inFlight() {
    return inFlight;
  }
}
