package org.vexor.serve.rpc;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/// Bounds the memory of the large JSON-RPC messages of all clients: requests while their calls run,
/// and responses while they are collected for a WebSocket. Thread-safe.
final class MessageBudget {
  /// Requests up to this cost are always admitted, so that large ones cannot lock out a
  /// transaction. The connection limit bounds their number.
  private static final int EXEMPT_BYTES = 32 << 10;

  /// A request exists as bytes, as a tree, and as the text and the bytes that are forwarded.
  private static final int REQUEST_COPIES = 4;

  /// A response exists in a growing buffer and as a string.
  private static final int RESPONSE_COPIES = 3;

  private static final int JSON_NODE_BYTES = 64;

  private final int maxBytes;
  private final Semaphore freeBytes;

  MessageBudget(int maxBytes) {
    this.maxBytes = maxBytes;
    freeBytes = new Semaphore(maxBytes);
  }

  int maxBytes() {
    return maxBytes;
  }

  /// Estimates the memory of a request without parsing it.
  static int costOf(byte[] request) {
    int nodes = 0;
    for (byte each : request) {
      nodes += each == ',' || each == '{' || each == '[' ? 1 : 0;
    }
    return REQUEST_COPIES * request.length + JSON_NODE_BYTES * nodes;
  }

  /// The memory of one message, which is returned when it is closed.
  final class Reservation implements AutoCloseable {
    private final AtomicInteger bytes = new AtomicInteger();

    /// Reserves a request's [#costOf], and returns whether that much was free.
    boolean tryAddRequest(int cost) {
      return cost <= EXEMPT_BYTES || tryAdd(cost);
    }

    /// Reserves the memory for a part of a response, and returns whether that much was free.
    boolean tryAddResponse(int length) {
      return tryAdd(RESPONSE_COPIES * length);
    }

    private boolean tryAdd(int size) {
      boolean isFree = freeBytes.tryAcquire(size);
      bytes.addAndGet(isFree ? size : 0);
      return isFree;
    }

    @Override
    public void close() {
      freeBytes.release(bytes.getAndSet(0));
    }
  }

  Reservation open() {
    return new Reservation();
  }
}
