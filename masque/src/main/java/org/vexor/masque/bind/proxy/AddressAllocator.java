package org.vexor.masque.bind.proxy;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Assigns clients to the proxy's public addresses. Thread-safe.
final class AddressAllocator {
  private final List<BindAddress> addresses;
  private final Map<String, Lease> leases = new HashMap<>();

  private static final class Lease {
    private final BindAddress address;
    private int ports;

    private Lease(BindAddress address) {
      this.address = address;
    }
  }

  AddressAllocator(List<BindAddress> addresses) {
    this.addresses = addresses;
  }

  /// Returns the address for a new port: the client's current one, or else the one with the fewest
  /// clients.
  synchronized BindAddress acquire(String client) {
    Lease lease =
        leases.computeIfAbsent(
            client,
            _ ->
                new Lease(
                    addresses.stream().min(Comparator.comparingLong(this::clients)).orElseThrow()));
    lease.ports++;
    return lease.address;
  }

  private long clients(BindAddress address) {
    return leases.values().stream().filter(lease -> lease.address.equals(address)).count();
  }

  synchronized void release(String client) {
    Lease lease = Objects.requireNonNull(leases.get(client));
    lease.ports--;
    if (lease.ports == 0) {
      leases.remove(client);
    }
  }
}
