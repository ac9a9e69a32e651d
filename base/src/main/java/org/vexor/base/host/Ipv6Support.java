package org.vexor.base.host;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Detects a kernel or JVM without IPv6, and explains it. Thread-safe.
public final class Ipv6Support {
  /// Lists the IPv6 addresses of the calling thread's network namespace. The fields of a line are
  /// address, interface index, prefix length, scope, flags and interface name.
  private static final Path IF_INET6 = Path.of("/proc/thread-self/net/if_inet6");

  private static final String GLOBAL_SCOPE = "00";

  private Ipv6Support() {}

  /// Whether the JDK's sockets support IPv6. The JVM decides this once, at start: it needs
  /// AF_INET6, and an IPv6 address on some interface.
  public static boolean isAvailable() {
    try (var _ = DatagramChannel.open(StandardProtocolFamily.INET6)) {
      return true;
    } catch (UnsupportedOperationException _) {
      return false;
    } catch (IOException _) {
      return true; // The JDK checks for IPv6 before it opens the socket.
    }
  }

  /// Whether the host is known to have no IPv6, so that native sockets cannot send it either.
  public static boolean isDisabledOnHost() {
    return !Boolean.getBoolean("java.net.preferIPv4Stack") && !isAvailable();
  }

  /// Why IPv6 does not work, and what to change. Meaningful only after IPv6 has failed.
  public static String explanation() {
    if (Boolean.getBoolean("java.net.preferIPv4Stack")) {
      return "IPv6 is disabled by the JVM option -Djava.net.preferIPv4Stack=true";
    }
    return Files.exists(IF_INET6)
        ? "IPv6 is disabled (see 'sysctl net.ipv6.conf.all.disable_ipv6 net.ipv6.conf.lo.disable_ipv6')"
        : "the kernel has no IPv6 (see ipv6.disable in /proc/cmdline)";
  }

  /// Returns the [#explanation] if `failure` or a cause is the JDK's rejection of an IPv6 address.
  /// That exception has no message.
  public static Optional<String> explain(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof UnsupportedAddressTypeException && !isAvailable()) {
        return Optional.of(explanation());
      }
    }
    return Optional.empty();
  }

  /// Whether an interface has an IPv6 address of global scope, so that programs can send IPv6
  /// beyond the link. Also works in a JVM without IPv6.
  ///
  /// @throws IOException if the kernel has IPv6, but its addresses cannot be read
  public static boolean hostHasGlobalAddress() throws IOException {
    return Files.exists(IF_INET6)
        && Files.readAllLines(IF_INET6).stream()
            .anyMatch(line -> line.split(" +", -1)[3].equals(GLOBAL_SCOPE));
  }
}
