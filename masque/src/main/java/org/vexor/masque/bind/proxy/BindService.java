package org.vexor.masque.bind.proxy;

import java.util.List;
import org.apiguardian.api.API;

/// The configuration of bound UDP, with which a proxy gives its clients public UDP ports.
///
/// @param addresses the addresses to bind. Clients are spread over them, because Solana's turbine
///   protocol admits only one node per IP address.
/// @param minPort the start of the port range, inclusive; set both `minPort` and `maxPort` to 0 to
///   use ephemeral ports
/// @param maxPort the end of the port range, exclusive
@API(status = API.Status.STABLE)
public record BindService(List<BindAddress> addresses, int minPort, int maxPort) {
  public BindService {
    addresses = List.copyOf(addresses);
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException("bound UDP needs an address to bind");
    }
    if ((minPort != 0 || maxPort != 0) && (minPort < 1 || maxPort <= minPort || maxPort > 0xffff)) {
      throw new IllegalArgumentException("expected MIN-MAX with 0 < MIN < MAX < 65536");
    }
  }

  /// Creates a configuration that uses ephemeral ports.
  public BindService(List<BindAddress> addresses) {
    this(addresses, 0, 0);
  }
}
