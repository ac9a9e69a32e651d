package org.vexor.runtime;

import java.net.InetAddress;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apiguardian.api.API;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;

/// The UDP ports that a node chooses itself, and the addresses that it advertises.
///
/// @param range for repair, retransmit, forwarding and TPU; if empty, [Range#DEFAULT] or else any
///   free port
/// @param publicAddress the IP address to advertise instead of the one that the entrypoints see
/// @param publicTvu the TVU address to advertise, for NAT with port mapping
/// @param advertiseSharedTvu whether to advertise the TVU even if another node has one on the same
///   IP address
@API(status = API.Status.STABLE)
public record PortConfig(
    Optional<Range> range,
    Optional<InetAddress> publicAddress,
    Optional<Endpoint> publicTvu,
    boolean advertiseSharedTvu) {
  public static final PortConfig DEFAULT =
      new PortConfig(Optional.empty(), Optional.empty(), Optional.empty());

  /// Creates a configuration that does not advertise the TVU if another node has one on the same IP
  /// address.
  public PortConfig(
      Optional<Range> range, Optional<InetAddress> publicAddress, Optional<Endpoint> publicTvu) {
    this(range, publicAddress, publicTvu, false);
  }

  /// The ports from `min` up to but excluding `max`, as in Agave.
  public record Range(int min, int max) {
    public static final Range DEFAULT = new Range(9020, 9060);

    public Range {
      if (min < 1 || max <= min || max > 0xffff) {
        throw new IllegalArgumentException("expected MIN-MAX with 0 < MIN < MAX < 65536");
      }
    }

    @Override
    public String toString() {
      return min + "-" + max;
    }
  }

  /// Returns the ports that sockets on the `bound` addresses deny to a socket on the IP address of
  /// `host`.
  ///
  /// @hidden
  public static Set<Integer> portsTakenOn(Endpoint host, Collection<Endpoint> bound) {
    return bound.stream()
        .filter(each -> each.isIpv4() == host.isIpv4())
        .filter(
            each ->
                each.isAnyLocal() || host.isAnyLocal() || each.equals(host.withPort(each.port())))
        .map(Endpoint::port)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /// Opens the first free port of the range, skipping the `reserved` ones.
  ///
  /// @param isEphemeral whether any port will do unless a range was configured
  <T> T open(boolean isEphemeral, Set<Integer> reserved, IntFunction<T> open) {
    if (isEphemeral && range.isEmpty()) {
      return open.apply(0);
    }
    Range ports = range.orElse(Range.DEFAULT);
    String failure = "";
    for (int port = ports.min(); port < ports.max(); port++) {
      try {
        if (!reserved.contains(port)) {
          return open.apply(port);
        }
      } catch (PortException e) {
        failure = " (" + e.getMessage() + ")";
      }
    }
    if (range.isPresent()) {
      throw new PortException(
          "no free UDP port in " + ports + failure, "widen --dynamic-port-range");
    }
    return open.apply(0);
  }

  /// Applies the configured public addresses to the detected address `reached`.
  Endpoint advertised(Endpoint reached, int tvuPort) {
    return publicTvu
        .filter(_ -> reached.port() == tvuPort)
        .or(() -> publicAddress.map(address -> Endpoint.of(address, reached.port())))
        .orElse(reached);
  }
}
