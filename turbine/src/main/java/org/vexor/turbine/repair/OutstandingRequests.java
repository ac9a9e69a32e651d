package org.vexor.turbine.repair;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/// Tracks the repair requests that await a response, by nonce. Its size is bounded by the request
/// rate limit, because requests expire. Not thread-safe.
final class OutstandingRequests {
  /// A response that arrives after its request timed out is still accepted until the request
  /// reaches this age.
  private static final long MAX_AGE_NS = TimeUnit.SECONDS.toNanos(2);

  /// Handles the outcome of a request.
  interface ResponseHandler {
    /// Handles a response, given without its nonce, and returns whether it matches the request.
    boolean accept(byte[] response, WarmPeer peer, long nowNs);

    /// Returns whether a missing response counts as a timeout. It does not if the requested shred
    /// may not exist.
    default boolean expectsResponse() {
      return false;
    }

    /// Returns whether the timeout of the request sent at `sentNs` counts as the peer's failure.
    default boolean isPeerFailure(long sentNs) {
      return true;
    }

    /// Called when the peer sent a ping instead of a response.
    default void onDropped(long nowNs) {}
  }

  private static final class Request {
    private final WarmPeer peer;
    private final ResponseHandler handler;
    private final long sentNs;
    private final long deadlineNs;
    private boolean isCompleted;

    private Request(WarmPeer peer, ResponseHandler handler, long nowNs) {
      this.peer = peer;
      this.handler = handler;
      sentNs = nowNs;
      deadlineNs = nowNs + peer.timeoutNs();
    }
  }

  private final Map<Integer, Request> byNonce = new LinkedHashMap<>();
  private final PriorityQueue<Request> byDeadline =
      new PriorityQueue<>((a, b) -> Long.signum(a.deadlineNs - b.deadlineNs));
  private int inFlight;

  void add(int nonce, WarmPeer peer, ResponseHandler handler, long nowNs) {
    var request = new Request(peer, handler, nowNs);
    byNonce.put(nonce, request);
    byDeadline.add(request);
    peer.onRequestSent(nowNs);
    inFlight++;
  }

  /// Passes a response to the request with this nonce, and returns whether that request accepted
  /// it.
  boolean onResponse(int nonce, byte[] response, long nowNs) {
    Request request = byNonce.get(nonce);
    if (request == null || !request.handler.accept(response, request.peer, nowNs)) {
      return false;
    }
    byNonce.remove(nonce);
    markCompleted(request);
    request.peer.onResponse(request.sentNs, nowNs);
    return true;
  }

  /// Handles a ping from a peer. A peer that pings has probably dropped the requests sent to it, so
  /// they no longer count as in flight.
  void onPing(WarmPeer peer, long nowNs) {
    for (Request request : byNonce.values()) {
      if (request.peer == peer) {
        if (!peer.isResponsive()) {
          peer.onResponse(request.sentNs, nowNs);
        }
        if (markCompleted(request)) {
          request.handler.onDropped(nowNs);
        }
      }
    }
  }

  /// Ends the requests whose deadline has passed, and returns how many of them count as a timeout.
  int expire(long nowNs) {
    int expired = 0;
    while (!byDeadline.isEmpty() && nowNs - byDeadline.element().deadlineNs >= 0) {
      Request request = byDeadline.remove();
      if (markCompleted(request) && request.handler.expectsResponse()) {
        if (request.handler.isPeerFailure(request.sentNs)) {
          request.peer.onTimeout(nowNs);
        }
        expired++;
      }
    }
    Iterator<Request> oldest = byNonce.values().iterator();
    while (oldest.hasNext() && nowNs - oldest.next().sentNs > MAX_AGE_NS) {
      oldest.remove();
    }
    return expired;
  }

  /// Stops counting a request as in flight. Returns false if that had already happened.
  private boolean markCompleted(Request request) {
    if (request.isCompleted) {
      return false;
    }
    request.isCompleted = true;
    request.peer.onRequestCompleted();
    inFlight--;
    return true;
  }

  int inFlight() {
    return inFlight;
  }
}
