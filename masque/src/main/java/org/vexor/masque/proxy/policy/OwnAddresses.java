package org.vexor.masque.proxy.policy;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.vexor.packet.Endpoint;

/// The current addresses of this host, which change with temporary IPv6 addresses, DHCP and
/// failover. Thread-safe.
public final class OwnAddresses {
  /// The cache lifetime. Listing the interfaces takes about 0.1 ms.
  private static final long CACHE_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Supplier<Set<InetAddress>> source;
  private final LongSupplier clockNs;
  private volatile Snapshot snapshot;

  private record Snapshot(Set<Endpoint> addresses, long atNs) {}

  /// @param source lists the addresses, or throws IllegalStateException
  /// @param clockNs a monotonic clock
  OwnAddresses(Supplier<Set<InetAddress>> source, LongSupplier clockNs) {
    this.source = source;
    this.clockNs = clockNs;
    snapshot = read();
  }

  /// Follows this host's interfaces.
  ///
  /// @throws IllegalStateException if they cannot be listed, which would leave them unprotected
  public static OwnAddresses ofHost() {
    return new OwnAddresses(AddressPolicy::ownAddresses, System::nanoTime);
  }

  /// A constant set.
  static OwnAddresses fixed(Set<InetAddress> addresses) {
    return new OwnAddresses(() -> addresses, () -> 0);
  }

  private Snapshot read() {
    var addresses = new HashSet<Endpoint>();
    source.get().forEach(each -> addresses.add(Endpoint.of(each, 0)));
    return new Snapshot(addresses, clockNs.getAsLong());
  }

  /// Whether an address belongs to this host, ignoring the port.
  public boolean contains(Endpoint target) {
    if (clockNs.getAsLong() - snapshot.atNs > CACHE_NS) {
      snapshot = read();
    }
    return snapshot.addresses.contains(target.withPort(0));
  }
}
