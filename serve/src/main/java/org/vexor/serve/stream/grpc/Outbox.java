package org.vexor.serve.stream.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The outgoing side of a subscription: a bounded queue in front of gRPC's flow control. Confined
/// to the stream thread; never blocks.
public final class Outbox {
  /// About five seconds of mainnet.
  private static final int MAX_QUEUED_BYTES = 16 << 20;

  /// Heap bytes per queued message besides its contents.
  private static final int OVERHEAD_BYTES = 64;

  private static final int STALL_TIMEOUT_SECONDS = 120;

  private final ServerCall<?, Encoded> call;
  private final AtomicLong slowCalls;
  private final ArrayDeque<Encoded> queue = new ArrayDeque<>();
  private long queuedBytes;
  private int stalledSeconds;
  private @Nullable Status ending;
  private boolean isClosed;

  Outbox(ServerCall<?, Encoded> call, AtomicLong slowCalls) {
    this.call = call;
    this.slowCalls = slowCalls;
  }

  /// Sends or queues a message. An overflow ends the call.
  public void send(Encoded message) {
    if (isEnded()) {
      return;
    }
    if (hasRoom()) {
      call.sendMessage(message);
      return;
    }
    queue.add(message);
    queuedBytes += message.length() + OVERHEAD_BYTES;
    if (queuedBytes > MAX_QUEUED_BYTES) {
      fellBehind("more than " + (MAX_QUEUED_BYTES >> 20) + " MiB queued");
    }
  }

  /// Whether a sender that can wait should send now.
  public boolean hasRoom() {
    return queue.isEmpty() && call.isReady();
  }

  /// Whether further messages are discarded.
  public boolean isEnded() {
    return isClosed || ending != null;
  }

  /// Ends the call after the queued messages.
  public void end(Status status) {
    if (!isEnded()) {
      ending = status;
      drain();
    }
  }

  void drain() {
    while (!queue.isEmpty() && call.isReady()) {
      Encoded next = queue.remove();
      queuedBytes -= next.length() + OVERHEAD_BYTES;
      stalledSeconds = 0;
      call.sendMessage(next);
    }
    if (ending != null && queue.isEmpty()) {
      abort(ending);
    }
  }

  void everySecond() {
    if (!queue.isEmpty() && ++stalledSeconds > STALL_TIMEOUT_SECONDS) {
      fellBehind("nothing read for " + STALL_TIMEOUT_SECONDS + " s");
    }
  }

  private void fellBehind(String how) {
    slowCalls.incrementAndGet();
    abort(
        Status.RESOURCE_EXHAUSTED.withDescription(
            "fell behind: " + how + "; read faster or narrow the filters"));
  }

  /// Ends the call without the queued messages.
  void abort(Status status) {
    if (!isClosed) {
      closed();
      call.close(status, new Metadata());
    }
  }

  void closed() {
    isClosed = true;
    queue.clear();
  }
}
