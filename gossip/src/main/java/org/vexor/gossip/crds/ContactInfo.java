package org.vexor.gossip.crds;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.Octets;

/// A node's advertised sockets and software version. Immutable.
///
/// @param outsetUs process start time in Unix microseconds; of two instances with the same
///   identity, the later one wins. A Vexor node raises it to supersede its own earlier values after
///   a step of the wall clock.
/// @param shredVersion identifies the node's cluster
/// @param addresses the distinct IP addresses that `sockets` refer to
/// @param sockets sorted by port number
/// @param extensions in wire order; the protocol defines none yet
@API(status = API.Status.STABLE)
public record ContactInfo(
    Pubkey owner,
    long wallclockMs,
    long outsetUs,
    int shredVersion,
    ClientVersion version,
    List<IpAddress> addresses,
    List<ContactSocket> sockets,
    List<Extension> extensions)
    implements CrdsData {

  public ContactInfo {
    addresses = List.copyOf(addresses);
    sockets = List.copyOf(sockets);
    extensions = List.copyOf(extensions);
  }

  /// An opaque type-length-value extension.
  public record Extension(int type, Octets bytes) {}

  /// Creates the contact info of a node that advertises the given sockets.
  public static ContactInfo of(
      Pubkey owner,
      long wallclockMs,
      long outsetUs,
      int shredVersion,
      ClientVersion version,
      Map<SocketKey, Endpoint> advertisedSockets) {
    var addresses = new ArrayList<IpAddress>();
    var sockets = new ArrayList<ContactSocket>();
    advertisedSockets.entrySet().stream()
        .sorted(
            Comparator.<Map.Entry<SocketKey, Endpoint>>comparingInt(
                    entry -> entry.getValue().port())
                .thenComparing(Map.Entry::getKey))
        .forEach(
            entry -> {
              IpAddress address = IpAddress.of(entry.getValue());
              if (!addresses.contains(address)) {
                addresses.add(address);
              }
              sockets.add(
                  new ContactSocket(
                      entry.getKey().ordinal(),
                      addresses.indexOf(address),
                      entry.getValue().port()));
            });
    return new ContactInfo(
        owner, wallclockMs, outsetUs, shredVersion, version, addresses, sockets, List.of());
  }

  @Override
  public CrdsKind kind() {
    return CrdsKind.CONTACT_INFO;
  }

  /// Returns a copy whose wallclock is `newWallclockMs`.
  public ContactInfo at(long newWallclockMs) {
    return new ContactInfo(
        owner, newWallclockMs, outsetUs, shredVersion, version, addresses, sockets, extensions);
  }

  /// Returns the socket advertised for `key`, or empty if it is missing, its port is 0 or its
  /// address is not unicast.
  public Optional<Endpoint> socket(SocketKey key) {
    for (ContactSocket socket : sockets) {
      if (socket.key() == key.ordinal()) {
        IpAddress address = addresses.get(socket.addressIndex());
        return socket.port() != 0 && address.isUnicast()
            ? Optional.of(address.withPort(socket.port()))
            : Optional.empty();
      }
    }
    return Optional.empty();
  }

  /// Returns whether any address is IPv6. Agave 4.3 and later drop the whole packet that carries
  /// such a value.
  public boolean hasIpv6() {
    return addresses.stream().anyMatch(IpAddress::ipv6);
  }

  /// Compares with another contact info of the same owner, by start time and then by wallclock.
  ///
  /// @return positive if this one is newer, negative if it is older, otherwise 0
  public int compareAge(ContactInfo other) {
    int byOutset = Long.compareUnsigned(outsetUs, other.outsetUs);
    return byOutset != 0 ? byOutset : Long.compare(wallclockMs, other.wallclockMs);
  }
}
