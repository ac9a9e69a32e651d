package org.vexor.masque.bind.proxy;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Assigns each bound UDP client one of the proxy's public addresses, so that all ports of a client
/// share an address. Thread-safe.
final class AddressAllocator {
  private final List<BindAddress> addresses;
  private final Map<String, Lease> leases = new HashMap<>();

  /// A client's assigned address, and the number of ports that the client has on it.
  private static final class Lease {
    private final BindAddress address;
    private int portCount;

    private Lease(BindAddress address) {
      this.address = address;
    }
  }

  AddressAllocator(List<BindAddress> addresses) {
    this.addresses = addresses;
  }

  /// Returns the address on which to bind a new port for `client`: the address that it already
  /// uses, or else the address with the fewest clients. Each call must be paired with [#release].
  synchronized BindAddress acquire(String client) {
    Lease lease =
        leases.computeIfAbsent(
            client,
            _ ->
                new Lease(
                    addresses.stream()
                        .min(Comparator.comparingLong(this::clientCount))
                        .orElseThrow()));
    lease.portCount++;
    return lease.address;
  }

  synchronized int portCount(String client) {
    Lease lease = leases.get(client);
    return lease == null ? 0 : lease.portCount;
  }

  private long clientCount(BindAddress address) {
    return leases.values().stream().filter(lease -> lease.address.equals(address)).count();
  }

  /// Records that a port of `client` has closed. When the client's last port closes, its address
  /// assignment is removed.
  synchronized void release(String client) {
    Lease lease = Objects.requireNonNull(leases.get(client));
    lease.portCount--;
    if (lease.portCount == 0) {
      leases.remove(client);
    }
  }
}
