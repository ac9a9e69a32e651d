package org.vexor.masque.ip.proxy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;

/// The addresses that a proxy leases to clients. A lease has one address from each network, at the
/// same offset. Offset 1 is the proxy's. Thread-safe.
public final class IpPool {
  /// Bounds the pool, since each lease has a table slot.
  private static final int MAX_SIZE = 1 << 16;

  private static final int ADDRESS_BITS = 128;

  /// Offset 0 is the network address, and 1 the proxy's.
  private static final int FIRST_OFFSET = 2;

  private final List<Network> networks;
  private final int highest;
  private final int perClient;

  /// Released leases, oldest first.
  private final Deque<ReleasedLease> free = new ArrayDeque<>();

  /// Offsets that are leased, or released and remembered for their client.
  private final BitSet allocated = new BitSet();

  /// @param number the offset in each network
  /// @param lastClient its last holder
  private record ReleasedLease(int number, String lastClient) {}

  /// A client's addresses.
  ///
  /// @param number the offset in each network
  /// @param addresses one host address per network
  public record Lease(int number, List<Network> addresses) {
    public Lease {
      addresses = List.copyOf(addresses);
    }
  }

  /// @param networks at most one per IP version, each with at least four addresses
  /// @throws IllegalArgumentException otherwise
  public IpPool(List<Network> networks) {
    this(networks, MAX_SIZE);
  }

  /// A pool with a quota.
  ///
  /// @param perClient maximum number of leases of one client; 0 for a quarter of the pool, but at
  ///   least two, which a roaming client needs
  public IpPool(List<Network> networks, int perClient) {
    if (perClient < 0) {
      throw new IllegalArgumentException(
          "the addresses per client must not be negative: " + perClient);
    }
    this.networks = List.copyOf(networks);
    int minSize = Integer.MAX_VALUE;
    for (Network each : networks) {
      int hostBits = ADDRESS_BITS - each.prefixBits();
      if (hostBits < 2) {
        throw new IllegalArgumentException(
            "the pool " + each + " is too small: it needs at least four addresses");
      }
      minSize = Math.min(minSize, 1 << Math.min(hostBits, 16));
    }
    long versions = networks.stream().map(each -> isIpv4(each)).distinct().count();
    if (networks.isEmpty() || versions != networks.size()) {
      throw new IllegalArgumentException(
          "expected at most one IPv4 and one IPv6 network: " + networks);
    }
    // The last address of an IPv4 network is its broadcast address.
    highest = Math.min(minSize, MAX_SIZE) - 2;
    this.perClient = perClient > 0 ? perClient : Math.max(2, highest / 4);
  }

  private static boolean isIpv4(Network network) {
    return Endpoint.isIpv4(network.high(), network.low());
  }

  /// Leases addresses, preferring the client's previous ones.
  ///
  /// @param client a name or address that is stable across reconnects
  /// @return empty if the pool is exhausted
  public synchronized Optional<Lease> lend(String client) {
    Optional<ReleasedLease> last =
        free.stream()
            .filter(released -> released.lastClient.equals(client))
            .reduce((_, next) -> next);
    if (last.isPresent()) {
      boolean _ = free.remove(last.get());
      return Optional.of(lease(last.get().number()));
    }
    // Unused offsets first, so that returning clients find theirs free.
    int next = allocated.nextClearBit(FIRST_OFFSET);
    if (next <= highest) {
      allocated.set(next);
      return Optional.of(lease(next));
    }
    ReleasedLease oldest = free.poll();
    return oldest == null ? Optional.empty() : Optional.of(lease(oldest.number()));
  }

  /// Leases a specific address, as a client requests after a proxy restart.
  ///
  /// @return empty if it is outside the pool, in use, or remembered for another client
  synchronized Optional<Lease> lend(String client, long high, long low) {
    int number = number(high, low);
    if (number == 0 || (allocated.get(number) && !free.remove(new ReleasedLease(number, client)))) {
      return Optional.empty();
    }
    allocated.set(number);
    return Optional.of(lease(number));
  }

  /// Releases a lease without remembering its client.
  synchronized void discard(Lease lease) {
    allocated.clear(lease.number());
  }

  int perClient() {
    return perClient;
  }

  Lease lease(int number) {
    return new Lease(number, addressesAt(number));
  }

  private List<Network> addressesAt(int number) {
    var addresses = new ArrayList<Network>();
    networks.forEach(
        each -> addresses.add(new Network(each.high(), each.low() + number, ADDRESS_BITS)));
    return addresses;
  }

  /// Releases a lease, and remembers its client.
  public synchronized void giveBack(Lease lease, String client) {
    free.add(new ReleasedLease(lease.number(), client));
  }

  /// The proxy's address in each network.
  public List<Network> own() {
    return addressesAt(1);
  }

  /// The pool's networks.
  public List<Network> networks() {
    return networks;
  }

  /// The offset of an address; 0 if it cannot be leased.
  int number(long high, long low) {
    for (Network each : networks) {
      if (high == each.high() && each.contains(high, low)) {
        long number = low - each.low();
        return number >= FIRST_OFFSET && number <= highest ? (int) number : 0;
      }
    }
    return 0;
  }

  /// One above the highest [#number].
  int tableSize() {
    return highest + 1;
  }
}
