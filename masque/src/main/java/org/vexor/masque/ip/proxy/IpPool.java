package org.vexor.masque.ip.proxy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;

/// The addresses that a proxy lends to its clients, each to one at a time. A client has one of each
/// network, all at the same distance from its beginning. The first is the proxy's own. Any thread.
public final class IpPool {
  /// Clients at most; each has a place in a table.
  private static final int MOST = 1 << 16;

  private static final int ADDRESS_BITS = 128;

  /// Before it are the network's own address and the proxy's.
  private static final int FIRST = 2;

  private final List<Network> networks;
  private final int highest;
  private final int perClient;

  /// Free ones, those given back last at the end.
  private final Deque<Place> free = new ArrayDeque<>();

  /// Places that are lent, or free and somebody's.
  private final BitSet known = new BitSet();

  /// @param number distance from the beginning of each network
  /// @param lastClient who had it
  private record Place(int number, String lastClient) {}

  /// A client's addresses.
  ///
  /// @param number its place in the pool, from 1 on
  /// @param addresses one of each network, with full prefixes
  public record Lease(int number, List<Network> addresses) {
    public Lease {
      addresses = List.copyOf(addresses);
    }
  }

  /// @param networks each with room for the proxy and a client, at most one of each IP version
  /// @throws IllegalArgumentException when they are others
  public IpPool(List<Network> networks) {
    this(networks, MOST);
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
    int least = Integer.MAX_VALUE;
    for (Network each : networks) {
      int hostBits = ADDRESS_BITS - each.prefixBits();
      if (hostBits < 2) {
        throw new IllegalArgumentException(
            "the pool " + each + " is too small: it needs at least four addresses");
      }
      least = Math.min(least, 1 << Math.min(hostBits, 16));
    }
    long versions = networks.stream().map(each -> isIpv4(each)).distinct().count();
    if (networks.isEmpty() || versions != networks.size()) {
      throw new IllegalArgumentException(
          "expected at most one IPv4 and one IPv6 network: " + networks);
    }
    // The last address of an IPv4 network means all of it.
    highest = Math.min(least, MOST) - 2;
    this.perClient = perClient > 0 ? perClient : Math.max(2, highest / 4);
  }

  private static boolean isIpv4(Network network) {
    return Endpoint.isIpv4(network.high(), network.low());
  }

  /// Lends addresses, those that the client had last if they are free.
  ///
  /// @param client a name or address that it comes back under
  /// @return empty when there are none left
  public synchronized Optional<Lease> lend(String client) {
    Optional<Place> last =
        free.stream().filter(place -> place.lastClient.equals(client)).reduce((_, next) -> next);
    if (last.isPresent()) {
      boolean _ = free.remove(last.get());
      return Optional.of(lease(last.get().number()));
    }
    // Never used ones first, so that those who come back find theirs.
    int next = known.nextClearBit(FIRST);
    if (next <= highest) {
      known.set(next);
      return Optional.of(lease(next));
    }
    Place oldest = free.poll();
    return oldest == null ? Optional.empty() : Optional.of(lease(oldest.number()));
  }

  /// Lends the place of an address, to a client that had it before this proxy began anew.
  ///
  /// @return empty when it is no place, or was somebody else's
  synchronized Optional<Lease> lend(String client, long high, long low) {
    int number = number(high, low);
    if (number == 0 || (known.get(number) && !free.remove(new Place(number, client)))) {
      return Optional.empty();
    }
    known.set(number);
    return Optional.of(lease(number));
  }

  /// Takes back what was hardly used: it is nobody's.
  synchronized void forget(Lease lease) {
    known.clear(lease.number());
  }

  int perClient() {
    return perClient;
  }

  Lease lease(int number) {
    return new Lease(number, at(number));
  }

  private List<Network> at(int number) {
    var addresses = new ArrayList<Network>();
    networks.forEach(
        each -> addresses.add(new Network(each.high(), each.low() + number, ADDRESS_BITS)));
    return addresses;
  }

  /// Takes them back.
  public synchronized void giveBack(Lease lease, String client) {
    free.add(new Place(lease.number(), client));
  }

  /// The proxy's own, one of each network.
  public List<Network> own() {
    return at(1);
  }

  /// What it lends from.
  public List<Network> networks() {
    return networks;
  }

  /// The place of an address; 0 when it is none of a client's.
  int number(long high, long low) {
    for (Network each : networks) {
      if (high == each.high() && each.contains(high, low)) {
        long number = low - each.low();
        return number >= FIRST && number <= highest ? (int) number : 0;
      }
    }
    return 0;
  }

  /// One above the highest [#number].
  int places() {
    return highest + 1;
  }
}
