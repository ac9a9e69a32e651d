package org.vexor.masque.ip.proxy;

import java.util.concurrent.atomic.LongAdder;
import org.vexor.base.EnumCounters;

/// The packet counters of a proxy's IP tunnels. Thread-safe.
public final class IpCounters {
  private final EnumCounters<IpDrop> drops = new EnumCounters<>(IpDrop.class);
  final LongAdder opened = new LongAdder();
  final LongAdder closed = new LongAdder();
  final LongAdder fromClients = new LongAdder();
  final LongAdder fromClientsBytes = new LongAdder();
  final LongAdder toClients = new LongAdder();
  final LongAdder toClientsBytes = new LongAdder();

  IpCounters() {}

  LongAdder drops(IpDrop reason) {
    return drops.of(reason);
  }

  /// Returns the number of packets that were dropped for this reason.
  public long dropped(IpDrop reason) {
    return drops(reason).sum();
  }

  /// Returns the total number of tunnels that have been opened.
  public long opened() {
    return opened.sum();
  }

  /// Returns the number of tunnels that are currently open.
  public long open() {
    return opened.sum() - closed.sum();
  }

  /// Returns the number of packets from clients that passed the filters and were forwarded.
  public long fromClients() {
    return fromClients.sum();
  }

  public long fromClientsBytes() {
    return fromClientsBytes.sum();
  }

  /// Returns the number of packets that were sent to clients.
  public long toClients() {
    return toClients.sum();
  }

  public long toClientsBytes() {
    return toClientsBytes.sum();
  }
}
