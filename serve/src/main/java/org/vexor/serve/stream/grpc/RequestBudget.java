package org.vexor.serve.stream.grpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Bounds the memory of the requests of all gRPC calls: the bytes that have arrived, and the number
/// of those that are parsed at a time, which takes several times their size. Thread-safe.
final class RequestBudget extends ServerStreamTracer.Factory {
  /// Requests up to this size are never refused or delayed, so that large ones cannot lock out
  /// pings and unary calls.
  private static final int EXEMPT_BYTES = 64 << 10;

  private static final int PARSE_TIMEOUT_SECONDS = 60;

  /// The context key of a call's account. Its default, for calls of other servers, stays empty.
  static final Context.Key<Account> ACCOUNT =
      Context.keyWithDefault("requests", new RequestBudget(0, 0, () -> {}).new Account());

  private final long maxPendingBytes;
  private final int maxParsedBytes;
  private final Semaphore parsePermits;
  private final Runnable onRefusal;
  private long pendingBytes;

  /// Creates a budget. Add it to the server after [CallSetup.ResetTracerFactory].
  ///
  /// @param maxPendingBytes the limit for requests that are arriving or waiting to be parsed
  /// @param maxParsedBytes the limit for requests that are being parsed and applied
  /// @param onRefusal called for each refused call
  RequestBudget(long maxPendingBytes, int maxParsedBytes, Runnable onRefusal) {
    this.maxPendingBytes = maxPendingBytes;
    this.maxParsedBytes = maxParsedBytes;
    this.onRefusal = onRefusal;
    parsePermits = new Semaphore(maxParsedBytes, true);
  }

  @Override
  public Account newServerStreamTracer(String method, Metadata headers) {
    return new Account();
  }

  private Status refuse() {
    onRefusal.run();
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "too many large requests at once: the node's limit is %d bytes; retry later"
            .formatted(maxPendingBytes));
  }

  /// The pending request of one call.
  final class Account extends ServerStreamTracer {
    private volatile Consumer<Status> endCall = _ -> {};
    private long bytes;
    private boolean isRefused;
    private boolean isClosed;

    @Override
    public Context filterContext(Context context) {
      Runnable resetStream = CallSetup.RESET_STREAM.get(context);
      endCall = _ -> resetStream.run();
      return context.withValue(ACCOUNT, this);
    }

    /// Sets how the call ends if its request exceeds the budget; by default its stream is reset.
    /// The action runs on the event loop.
    void onRefused(Consumer<Status> action) {
      endCall = action;
    }

    @Override
    public void inboundWireSize(long size) {
      synchronized (RequestBudget.this) {
        if (isClosed) {
          return;
        }
        bytes += size;
        pendingBytes += size;
        if (isRefused || bytes <= EXEMPT_BYTES || pendingBytes <= maxPendingBytes) {
          return;
        }
        isRefused = true;
        // The transport is about to free these bytes, so they must not cause further refusals.
        release();
      }
      endCall.accept(refuse());
    }

    /// Runs the task that parses and applies the request that has arrived. A large request waits
    /// for its turn.
    ///
    /// @throws io.grpc.StatusRuntimeException if the wait times out
    void process(Runnable task) {
      int permits;
      synchronized (RequestBudget.this) {
        if (isRefused) {
          return;
        }
        permits = bytes <= EXEMPT_BYTES ? 0 : (int) Math.min(bytes, maxParsedBytes);
      }
      if (permits > 0 && !acquire(permits)) {
        throw refuse().asRuntimeException();
      }
      try {
        task.run();
      } finally {
        release();
        parsePermits.release(permits);
      }
    }

    private boolean acquire(int permits) {
      try {
        return parsePermits.tryAcquire(permits, PARSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return false;
      }
    }

    private void release() {
      synchronized (RequestBudget.this) {
        pendingBytes -= bytes;
        bytes = 0;
      }
    }

    @Override
    public void streamClosed(Status status) {
      synchronized (RequestBudget.this) {
        isClosed = true;
        release();
      }
    }
  }
}
