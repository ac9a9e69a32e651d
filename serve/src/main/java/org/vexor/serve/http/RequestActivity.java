package org.vexor.serve.http;

import java.util.concurrent.atomic.AtomicInteger;

/// Tracks the requests that a server has in progress. Thread-safe.
final class RequestActivity {
  private final AtomicInteger inProgress = new AtomicInteger();
  private volatile long lastEndNs = System.nanoTime();

  void begin() {
    inProgress.incrementAndGet();
  }

  void end() {
    lastEndNs = System.nanoTime();
    inProgress.decrementAndGet();
  }

  long idleNs() {
    return inProgress.get() > 0 ? 0 : System.nanoTime() - lastEndNs;
  }
}
