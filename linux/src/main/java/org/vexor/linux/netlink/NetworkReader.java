package org.vexor.linux.netlink;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Reads [NetworkSnapshot]s of the network namespace where it was opened. After the first read, it
/// can refresh only the tables that changed:
///
/// ```java
/// int changes = events.poll();
/// if (changes != Change.NONE) { snapshot = reader.read(changes); }
/// ```
///
/// Needs no privileges. Not thread-safe. A read blocks for several netlink round trips, so keep it
/// off packet threads.
public final class NetworkReader implements AutoCloseable {
  static final int RTM_NEWLINK = 16;
  static final int RTM_GETLINK = 18;
  static final int RTM_NEWADDR = 20;
  static final int RTM_NEWROUTE = 24;
  static final int RTM_NEWNEIGH = 28;
  static final int RTM_NEWRULE = 32;

  /// Each RTM_GET* is its RTM_NEW* plus two.
  private static final int GET = 2;

  private final NetlinkSocket socket;
  private List<Link> links = List.of();
  private List<OwnAddress> addresses = List.of();
  private List<Rule> rules = List.of();
  private List<RouteEntry> routes = List.of();
  private Optional<NetworkSnapshot> last = Optional.empty();

  private NetworkReader(NetlinkSocket socket) {
    this.socket = socket;
  }

  /// Opens a reader.
  ///
  /// @throws org.vexor.linux.KernelException if the socket cannot be opened
  public static NetworkReader open() {
    return new NetworkReader(NetlinkSocket.open(NetlinkSocket.NETLINK_ROUTE, 0));
  }

  /// Reads all tables with a temporary reader. Throws like [#open] and [#read()].
  public static NetworkSnapshot readOnce() {
    try (NetworkReader reader = open()) {
      return reader.read();
    }
  }

  /// Reads all tables.
  ///
  /// @throws org.vexor.linux.KernelException if a request fails or takes over 5 s, or EINTR if
  ///   changes interrupt a dump 8 times
  public NetworkSnapshot read() {
    return read(Change.ALL);
  }

  /// Rereads the tables in a [Change] mask and reuses the rest. The first read, and the one after a
  /// failure, read everything. Throws like [#read()].
  public NetworkSnapshot read(int changes) {
    Optional<NetworkSnapshot> before = last;
    last = Optional.empty();
    int wanted = before.isEmpty() ? Change.ALL : changes;
    if (Change.LINKS.in(wanted)) {
      links = links(socket);
    }
    if (Change.ADDRESSES.in(wanted)) {
      addresses = addresses(socket);
    }
    // A link that goes down removes its IPv4 routes without route events.
    if (Change.ROUTES.in(wanted) || Change.LINKS.in(wanted) || Change.ADDRESSES.in(wanted)) {
      rules = dump(socket, "policy rules", RTM_NEWRULE, 12, Rule::parse);
      routes = routes(socket);
    }
    List<Neighbour> neighbours = dump(socket, "neighbours", RTM_NEWNEIGH, 12, Neighbour::parse);
    NetworkSnapshot snapshot =
        before.isPresent() && (wanted & ~Change.NEIGHBOURS.bit()) == 0
            ? before.get().withNeighbours(neighbours)
            : NetworkSnapshot.of(links, addresses, rules, routes, neighbours);
    last = Optional.of(snapshot);
    return snapshot;
  }

  static List<Link> links(NetlinkSocket socket) {
    return dump(socket, "links", RTM_NEWLINK, 16, Link::parse);
  }

  static List<OwnAddress> addresses(NetlinkSocket socket) {
    return dump(socket, "addresses", RTM_NEWADDR, 8, OwnAddress::parse);
  }

  static List<RouteEntry> routes(NetlinkSocket socket) {
    return dump(socket, "routes", RTM_NEWROUTE, 12, RouteEntry::parse);
  }

  /// Dumps one table for all address families, which a zeroed header selects.
  private static <T> List<T> dump(
      NetlinkSocket socket,
      String what,
      int type,
      int headerBytes,
      Function<Bytes, Optional<T>> parser) {
    Request request = new Request("dump of " + what, type + GET, NetlinkSocket.NLM_F_DUMP);
    List<T> found = new ArrayList<>();
    for (Message message : socket.dump(request.header(new byte[headerBytes]))) {
      if (message.type() == type) {
        parser.apply(message.body()).ifPresent(found::add);
      }
    }
    return found;
  }

  /// Closes the socket. Idempotent.
  @Override
  public void close() {
    socket.close();
  }
}
