package org.vexor.quic;

import java.util.concurrent.atomic.LongAdder;
import org.apiguardian.api.API;
import org.vexor.base.EnumCounters;

/// The connection counters of an endpoint. Thread-safe.
@API(status = API.Status.STABLE)
public final class EndpointCounters {
  private final LongAdder started = new LongAdder();
  private final LongAdder established = new LongAdder();
  private final EnumCounters<CloseReason.Kind> ended = new EnumCounters<>(CloseReason.Kind.class);

  EndpointCounters() {}

  void addStarted() {
    started.increment();
  }

  void addEstablished() {
    established.increment();
  }

  void addEnded(CloseReason.Kind kind) {
    ended.of(kind).increment();
  }

  /// Returns the number of handshakes started.
  public long started() {
    return started.sum();
  }

  /// Returns the number of connections established: handshakes that completed, and then passed peer
  /// verification and admission control.
  public long established() {
    return established.sum();
  }

  /// Returns the number of connections and handshakes that closed for this reason.
  public long ended(CloseReason.Kind kind) {
    return ended.of(kind).sum();
  }

  /// Returns the number of open connections and pending handshakes.
  public long open() {
    long closed = 0;
    for (CloseReason.Kind kind : CloseReason.Kind.values()) {
      closed += ended(kind);
    }
    return started() - closed;
  }
}
