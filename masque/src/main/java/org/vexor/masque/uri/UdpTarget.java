package org.vexor.masque.uri;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Optional;
import org.apiguardian.api.API;

/// The destination of a tunnel: an IP address or host name, and a port.
///
/// @param host the host as in a URI, but without brackets around an IPv6 address
/// @param address the parsed address if `host` is an IP literal; empty for a host name, which this
///   class never resolves. An IPv4-mapped address is converted to IPv4.
/// @param port the port, from 1 to 65535
@API(status = API.Status.STABLE)
public record UdpTarget(String host, Optional<InetAddress> address, int port) {
  private static final int MAX_NAME_LENGTH = 253;
  private static final int MAX_LABEL_LENGTH = 63;
  private static final int MAX_PORT_DIGITS = 5;
  private static final int IPV4_PARTS = 4;
  private static final int MAX_OCTET_DIGITS = 3;

  public UdpTarget {
    if (port < 1 || port > 0xffff) {
      throw new IllegalArgumentException("target port " + port + " is not between 1 and 65535");
    }
  }

  /// The result of parsing a target.
  public sealed interface Parsed {
    /// A valid target.
    record Valid(UdpTarget target) implements Parsed {}

    /// An invalid target.
    ///
    /// @param reason a description of the error that is safe to return to the client
    record Invalid(String reason) implements Parsed {}
  }

  /// Parses the percent-decoded `target_host` and `target_port` variables of a URI template (RFC
  /// 9298 §3).
  ///
  /// @param host a dotted-decimal IPv4 address, an IPv6 address without a zone, or a host name
  /// @param port a decimal port number
  public static Parsed parse(String host, String port) {
    int portNumber = parsePort(port);
    if (portNumber < 0) {
      return new Parsed.Invalid("target port is not a number between 1 and 65535");
    }
    if (host.indexOf(':') >= 0) {
      return parseIpv6(host, portNumber);
    }
    if (endsInNumber(host)) {
      return parseIpv4(host, portNumber);
    }
    return isHostName(host)
        ? new Parsed.Valid(new UdpTarget(host, Optional.empty(), portNumber))
        : new Parsed.Invalid("target host is neither an IP address nor a host name");
  }

  /// Parses `HOST:PORT`, in which an IPv6 address must be enclosed in brackets.
  ///
  /// @throws IllegalArgumentException if `hostAndPort` is malformed
  public static UdpTarget of(String hostAndPort) {
    int colon = hostAndPort.lastIndexOf(':');
    if (colon < 1) {
      throw new IllegalArgumentException("target '" + hostAndPort + "' is not HOST:PORT");
    }
    String host = hostAndPort.substring(0, colon);
    boolean bracketed = host.startsWith("[") && host.endsWith("]");
    if (!bracketed && host.indexOf(':') >= 0) {
      throw new IllegalArgumentException(
          "target '" + hostAndPort + "': write an IPv6 address in brackets, as [::1]:53");
    }
    String bareHost = bracketed ? host.substring(1, host.length() - 1) : host;
    return switch (parse(bareHost, hostAndPort.substring(colon + 1))) {
      case Parsed.Valid valid -> valid.target();
      case Parsed.Invalid invalid ->
          throw new IllegalArgumentException("target '" + hostAndPort + "': " + invalid.reason());
    };
  }

  /// Creates a target for an IP address. An IPv6 zone is discarded.
  public static UdpTarget of(InetAddress address, int port) {
    InetAddress withoutZone = address(address.getAddress());
    return new UdpTarget(withoutZone.getHostAddress(), Optional.of(withoutZone), port);
  }

  /// Parses a port from 1 to 65535 without leading zeros, and returns -1 if it is invalid.
  private static int parsePort(String port) {
    if (port.isEmpty() || port.length() > MAX_PORT_DIGITS || port.charAt(0) == '0') {
      return -1;
    }
    int portNumber = 0;
    for (int i = 0; i < port.length(); i++) {
      char c = port.charAt(i);
      if (c < '0' || c > '9') {
        return -1;
      }
      portNumber = portNumber * 10 + (c - '0');
    }
    return portNumber <= 0xffff ? portNumber : -1;
  }

  private static Parsed parseIpv6(String host, int port) {
    for (int i = 0; i < host.length(); i++) {
      char c = host.charAt(i);
      boolean isAllowedCharacter = c == ':' || c == '.' || Character.digit(c, 16) >= 0;
      if (!isAllowedCharacter || c > '~') {
        return new Parsed.Invalid("target host is not an IPv6 address without a zone");
      }
    }
    byte[] bytes =
        NetUtil.isValidIpV6Address(host) ? NetUtil.createByteArrayFromIpAddressString(host) : null;
    return bytes == null
        ? new Parsed.Invalid("target host is not an IPv6 address")
        : new Parsed.Valid(new UdpTarget(host, Optional.of(address(bytes)), port));
  }

  /// Returns whether the host's last label consists of digits or starts with `0x`. The system
  /// resolver may interpret such a host as an IPv4 address, as it does `127.1` and `0x7f000001`, so
  /// it must not be accepted as a host name.
  private static boolean endsInNumber(String host) {
    String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    String lastLabel = name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
    boolean isDecimal =
        !lastLabel.isEmpty() && lastLabel.chars().allMatch(c -> c >= '0' && c <= '9');
    return isDecimal || lastLabel.startsWith("0x");
  }

  private static Parsed parseIpv4(String host, int port) {
    String[] parts = host.split("\\.", -1);
    var bytes = new byte[IPV4_PARTS];
    boolean isValid = parts.length == IPV4_PARTS;
    for (int i = 0; i < IPV4_PARTS && isValid; i++) {
      int octet = octet(parts[i]);
      isValid = octet >= 0;
      bytes[i] = (byte) octet;
    }
    return isValid
        ? new Parsed.Valid(new UdpTarget(host, Optional.of(address(bytes)), port))
        : new Parsed.Invalid("target host is not a dotted-decimal IPv4 address");
  }

  /// Parses a number from 0 to 255 without leading zeros, and returns -1 if it is invalid.
  private static int octet(String text) {
    boolean hasLeadingZero = text.length() > 1 && text.charAt(0) == '0';
    if (text.isEmpty() || text.length() > MAX_OCTET_DIGITS || hasLeadingZero) {
      return -1;
    }
    int value = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < '0' || c > '9') {
        return -1;
      }
      value = value * 10 + (c - '0');
    }
    return value <= 0xff ? value : -1;
  }

  private static boolean isHostName(String host) {
    String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
      return false;
    }
    for (String label : name.split("\\.", -1)) {
      boolean isValid = !label.isEmpty() && label.length() <= MAX_LABEL_LENGTH;
      if (!isValid
          || label.startsWith("-")
          || !label.chars().allMatch(UdpTarget::isNameCharacter)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isNameCharacter(int c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || c == '-'
        || c == '_';
  }

  private static InetAddress address(byte[] bytes) {
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new AssertionError("invalid IP address length", e);
    }
  }

  /// Returns `HOST:PORT`, with brackets around an IPv6 address.
  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}
