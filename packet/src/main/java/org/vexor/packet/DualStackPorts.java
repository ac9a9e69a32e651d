package org.vexor.packet;

import java.lang.System.Logger;
import java.util.List;
import java.util.Optional;
import org.vexor.base.host.Ipv6Support;

/// The ports of a socket: that of its bound address and, if it is dual-stack, that of the other
/// address family. Only the engine's thread may change them.
public final class DualStackPorts {
  private static final Logger LOG = System.getLogger(DualStackPorts.class.getName());

  private volatile List<PacketPort> all = List.of();
  private volatile Optional<PacketPort> first = Optional.empty();

  /// Whether a wildcard address gets a port in each family.
  public boolean isDualStack = true;

  public List<PacketPort> all() {
    return all;
  }

  public Optional<PacketPort> first() {
    return first;
  }

  /// Returns the port of `peer`'s family, or else the only port. The ports must be open.
  public PacketPort to(Endpoint peer) {
    PacketPort last = all.getLast();
    return last.localEndpoint().isIpv4() == peer.isIpv4() ? last : all.getFirst();
  }

  /// Opens the ports, and returns the bound address.
  public Endpoint open(PacketEngine engine, PortOptions options, DatagramHandler handler) {
    PacketPort port = engine.open(options, handler);
    first = Optional.of(port);
    all = List.of(port);
    Endpoint bound = port.localEndpoint();
    if (isDualStack && bound.isAnyLocal() && Ipv6Support.isAvailable()) {
      Endpoint other = Endpoint.parse((bound.isIpv4() ? "[::]:" : "0.0.0.0:") + bound.port());
      try {
        all = List.of(port, engine.open(options.withBind(other), handler));
      } catch (PortException e) {
        LOG.log(
            Logger.Level.WARNING,
            "UDP port " + bound + " has only one address family: " + e.getMessage());
      }
    }
    return bound;
  }

  public void flush() {
    // A handler may close the ports meanwhile, and an iterator would allocate.
    for (int i = 0; i < all.size(); i++) {
      int _ = all.get(i).flush();
    }
  }

  public void close() {
    // A second port that the firewall refuses would pause AF_XDP if it remained alone.
    all.reversed().forEach(PacketPort::close);
    all = List.of();
    first = Optional.empty();
  }
}
