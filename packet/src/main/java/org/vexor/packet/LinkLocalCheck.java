package org.vexor.packet;

import java.util.concurrent.TimeUnit;
import org.vexor.linux.host.HostFiles;

/// Detects an IPv6 link-local destination whose interface is ambiguous, because an [Endpoint] has
/// no scope ID. Not thread-safe.
public final class LinkLocalCheck {
  private static final long REFRESH_NS = TimeUnit.SECONDS.toNanos(1);

  private long readAtNs = System.nanoTime() - REFRESH_NS;
  private long interfaceCount;

  /// Returns whether an address, given by its upper 64 bits, is in fe80::/10.
  public static boolean isLinkLocal(long high) {
    return (high >>> 54) == (0xfe80 >>> 6);
  }

  /// Returns whether a datagram to the address could leave through the wrong interface.
  public boolean isAmbiguous(long high) {
    return isLinkLocal(high) && interfaceCount() > 1;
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
