package org.vexor.netty;

import java.net.SocketException;
import java.util.concurrent.TimeUnit;
import org.vexor.linux.host.HostFiles;
import org.vexor.packet.Endpoint;

/// Refuses an IPv6 link-local destination whose interface is ambiguous, because an [Endpoint] has
/// no scope ID. Confined to the event loop.
final class LinkLocalCheck {
  private static final long REFRESH_NS = TimeUnit.SECONDS.toNanos(1);

  private long readAtNs = System.nanoTime() - REFRESH_NS;
  private long interfaceCount;

  void check(Endpoint to) throws SocketException {
    boolean isLinkLocal = (to.high() >>> 54) == (0xfe80 >>> 6);
    if (isLinkLocal && interfaceCount() > 1) {
      throw new SocketException(
          "cannot send to "
              + to
              + ": several interfaces have a link-local address, and this channel has no scope ID to select one; use a global address, or NioDatagramChannel");
    }
  }

  /// Returns the number of interfaces with a link-local address.
  private long interfaceCount() {
    if (System.nanoTime() - readAtNs >= REFRESH_NS) {
      readAtNs = System.nanoTime();
      // Each line starts with an address, and ends with the name of its interface.
      interfaceCount =
          HostFiles.here()
              .read("proc/thread-self/net/if_inet6")
              .value()
              .orElse("")
              .lines()
              .filter(line -> line.startsWith("fe80"))
              .map(line -> line.substring(line.lastIndexOf(' ')))
              .distinct()
              .count();
    }
    return interfaceCount;
  }
}
