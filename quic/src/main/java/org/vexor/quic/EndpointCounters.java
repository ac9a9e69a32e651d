package org.vexor.quic;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.apiguardian.api.API;

/// The connection counters of an endpoint. Thread-safe.
@API(status = API.Status.STABLE)
public final class EndpointCounters {
  private final LongAdder started = new LongAdder();
  private final LongAdder established = new LongAdder();
  private final Map<CloseReason.Kind, LongAdder> ended = new EnumMap<>(CloseReason.Kind.class);

  EndpointCounters() {
    for (CloseReason.Kind kind : CloseReason.Kind.values()) {
      ended.put(kind, new LongAdder());
    }
  }

  void addStarted() {
    started.increment();
  }

  void addEstablished() {
    established.increment();
  }

  @SuppressWarnings("NullAway") // The constructor creates a counter for every kind.
  void addEnded(CloseReason.Kind kind) {
    ended.get(kind).increment();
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
  @SuppressWarnings("NullAway") // The constructor creates a counter for every kind.
  public long ended(CloseReason.Kind kind) {
    return ended.get(kind).sum();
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
