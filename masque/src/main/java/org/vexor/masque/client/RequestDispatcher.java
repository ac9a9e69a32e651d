package org.vexor.masque.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Queue;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamListener;

/// Sends the client's requests that are not [Reopenable], such as CONNECT. A request is retried if
/// it hits a stream limit or its connection fails before the response arrives. While no stream is
/// available, it is queued for a limited time. Confined to the client's control event loop.
final class RequestDispatcher {
  /// How long a request may wait for a stream while all connections are at their stream limit.
  private static final long STREAM_WAIT_NS = Duration.ofSeconds(10).toNanos();

  /// How long a request may wait while there is no connection. This is just long enough for a quick
  /// reconnect.
  private static final long CONNECTION_WAIT_NS = Duration.ofSeconds(2).toNanos();

  /// The number of failed attempts after which a connection failure is no longer retried.
  private static final int MAX_ATTEMPTS = 4;

  private final ProxyConnections connections;
  private final StatusPublisher statusPublisher;
  private final Queue<PendingRequest> queuedRequests = new ArrayDeque<>();

  RequestDispatcher(ProxyConnections connections, StatusPublisher statusPublisher) {
    this.connections = connections;
    this.statusPublisher = statusPublisher;
  }

  void send(RequestHead head, ResponseHandler handler) {
    new PendingRequest(head, handler).send();
  }

  /// Retries the queued requests.
  void retryQueued() {
    var requestsToRetry = new ArrayList<>(queuedRequests);
    queuedRequests.clear();
    requestsToRetry.forEach(PendingRequest::send);
  }

  /// A request that has no response yet. It intercepts failures in order to retry the request.
  private final class PendingRequest implements ResponseHandler {
    private final RequestHead head;
    private final ResponseHandler handler;
    private final long createdNs = System.nanoTime();
    private Optional<LinkState> linkState = Optional.empty();
    private int failedAttempts;

    private PendingRequest(RequestHead head, ResponseHandler handler) {
      this.head = head;
      this.handler = handler;
    }

    private void send() {
      linkState = connections.availableLink();
      if (linkState.isPresent()) {
        linkState.get().link.request(head, this);
        return;
      }
      boolean isConnected = connections.linkCount() > 0;
      long waitedNs = System.nanoTime() - createdNs;
      if (waitedNs < (isConnected ? STREAM_WAIT_NS : CONNECTION_WAIT_NS)
          && !connections.isClosed()) {
        queuedRequests.add(this);
      } else if (isConnected) {
        handler.failed(
            new RequestFailure(
                RequestFailure.Kind.NO_STREAM, 0, "the proxy's stream limit is reached"));
      } else {
        handler.failed(
            new RequestFailure(
                RequestFailure.Kind.CONNECTION,
                0,
                "no connection to the proxy: " + statusPublisher.status()));
      }
    }

    @Override
    public StreamListener response(RequestStream stream, ResponseHead response) {
      return handler.response(stream, response);
    }

    @Override
    public void failed(RequestFailure failure) {
      switch (failure.kind()) {
        case NO_STREAM, CONNECTION -> connections.controlLoop().execute(() -> retry(failure));
        case STREAM, MALFORMED, UNSUPPORTED -> handler.failed(failure);
      }
    }

    private void retry(RequestFailure failure) {
      boolean isAtStreamLimit = failure.kind() == RequestFailure.Kind.NO_STREAM;
      linkState.ifPresent(link -> link.isAtStreamLimit |= isAtStreamLimit);
      failedAttempts++;
      if (isAtStreamLimit || failedAttempts < MAX_ATTEMPTS) {
        send();
      } else {
        handler.failed(failure);
      }
    }
  }
}
