package org.vexor.masque.proxy.tunnel;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.proxy.request.RefusalReason;
import org.vexor.masque.proxy.request.Wanted;

/// The proxy's request and drop counters. Thread-safe.
///
/// Every request is eventually counted as exactly one of granted, refused or abandoned.
public final class ProxyCounters {
  private final Map<HttpVersion, LongAdder> requests = adders(HttpVersion.class);
  private final Map<TunnelKind, LongAdder> granted = adders(TunnelKind.class);
  private final Map<TunnelKind, LongAdder> ended = adders(TunnelKind.class);
  private final Map<RefusalReason, LongAdder> refused = adders(RefusalReason.class);
  private final Map<TunnelDrop, LongAdder> drops = adders(TunnelDrop.class);
  private final LongAdder abandoned = new LongAdder();
  private final LongAdder endedByTarget = new LongAdder();
  private final LongAdder endedIdle = new LongAdder();
  private final LongAdder tcpToTarget = new LongAdder();
  private final LongAdder tcpToClient = new LongAdder();

  private static <E extends Enum<E>> Map<E, LongAdder> adders(Class<E> type) {
    var adders = new EnumMap<E, LongAdder>(type);
    for (E each : type.getEnumConstants()) {
      adders.put(each, new LongAdder());
    }
    return adders;
  }

  @SuppressWarnings("NullAway") // the map has every constant
  private static <E extends Enum<E>> LongAdder of(Map<E, LongAdder> adders, E key) {
    return adders.get(key);
  }

  void addRequest(HttpVersion version) {
    of(requests, version).increment();
  }

  void addGranted(TunnelKind kind) {
    of(granted, kind).increment();
  }

  void addEnded(TunnelKind kind) {
    of(ended, kind).increment();
  }

  void addRefused(RefusalReason reason) {
    of(refused, reason).increment();
  }

  void addDropped(TunnelDrop reason, long datagrams) {
    of(drops, reason).add(datagrams);
  }

  void addAbandoned() {
    abandoned.increment();
  }

  void addEndedByTarget() {
    endedByTarget.increment();
  }

  void addIdle() {
    endedIdle.increment();
  }

  void addTcp(long toTarget, long toClient) {
    tcpToTarget.add(toTarget);
    tcpToClient.add(toClient);
  }

  public long requests(HttpVersion version) {
    return of(requests, version).sum();
  }

  /// Returns the total number of UDP or TCP tunnels that have been opened.
  public long granted(Wanted.Transport transport) {
    return granted(TunnelKind.of(transport));
  }

  /// Returns the total number of tunnels of this kind that have been opened.
  public long granted(TunnelKind kind) {
    return of(granted, kind).sum();
  }

  /// Returns the number of UDP or TCP tunnels that are currently open.
  public long open(Wanted.Transport transport) {
    return open(TunnelKind.of(transport));
  }

  /// Returns the number of tunnels of this kind that are currently open.
  public long open(TunnelKind kind) {
    return granted(kind) - of(ended, kind).sum();
  }

  public long refused(RefusalReason reason) {
    return of(refused, reason).sum();
  }

  /// Datagrams that the proxy dropped for this reason.
  public long dropped(TunnelDrop reason) {
    return of(drops, reason).sum();
  }

  /// Requests that the client cancelled before the response.
  public long abandonedRequests() {
    return abandoned.sum();
  }

  /// Tunnels that ended because the target was unreachable or its connection failed.
  public long endedByTarget() {
    return endedByTarget.sum();
  }

  /// Tunnels that reached the idle timeout.
  public long endedAsIdle() {
    return endedIdle.sum();
  }

  /// Bytes sent to TCP targets.
  public long tcpBytesToTargets() {
    return tcpToTarget.sum();
  }

  /// Bytes of TCP tunnels sent to clients.
  public long tcpBytesToClients() {
    return tcpToClient.sum();
  }
}
