package org.vexor.masque.proxy.policy;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.vexor.base.host.FileDescriptors;
import org.vexor.packet.Endpoint;

/// Tracks the IP addresses of this host. They can change at run time, through temporary IPv6
/// addresses, DHCP or failover. Thread-safe.
@API(status = API.Status.STABLE)
public final class OwnAddresses {
  /// How long the list of addresses is cached. Listing the interfaces takes about 0.1 ms.
  private static final long CACHE_TTL_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Supplier<Set<InetAddress>> source;
  private final LongSupplier clockNs;
  private volatile Snapshot snapshot;

  private record Snapshot(Set<Endpoint> addresses, long takenAtNs) {}

  /// Creates an instance and reads the initial addresses.
  ///
  /// @param source lists the addresses, or throws IllegalStateException
  /// @param clockNs a monotonic clock, in nanoseconds
  OwnAddresses(Supplier<Set<InetAddress>> source, LongSupplier clockNs) {
    this.source = source;
    this.clockNs = clockNs;
    snapshot = takeSnapshot();
  }

  /// Returns an instance that tracks the addresses of this host's network interfaces.
  ///
  /// @throws IllegalStateException if the addresses cannot be listed. This is fatal, because the
  ///   proxy could then not deny access to them.
  public static OwnAddresses ofHost() {
    return new OwnAddresses(AddressPolicy::ownAddresses, System::nanoTime);
  }

  /// Returns an instance whose addresses never change.
  static OwnAddresses fixed(Set<InetAddress> addresses) {
    return new OwnAddresses(() -> addresses, () -> 0);
  }

  private Snapshot takeSnapshot() {
    var addresses = new HashSet<Endpoint>();
    source.get().forEach(each -> addresses.add(Endpoint.of(each, 0)));
    return new Snapshot(addresses, clockNs.getAsLong());
  }

  /// Whether an address belongs to this host, ignoring the port.
  ///
  /// @throws IllegalStateException if the addresses cannot be listed, which needs a socket
  public boolean contains(Endpoint target) {
    if (clockNs.getAsLong() - snapshot.takenAtNs > CACHE_TTL_NS) {
      try {
        snapshot = takeSnapshot();
      } catch (IllegalStateException e) {
        FileDescriptors.PROCESS.recordFailure("list this host's addresses", e);
        throw e;
      }
    }
    return snapshot.addresses.contains(target.withPort(0));
  }
}
