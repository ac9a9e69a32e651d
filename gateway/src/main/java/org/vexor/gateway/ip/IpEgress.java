package org.vexor.gateway.ip;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/// Where packets go that clients of IP tunnels send to others than each other.
public enum IpEgress {
  /// On by this host, which must be set up for that.
  KERNEL,

  /// The same, under this host's own address; it is set up for that as long as the proxy runs.
  NAT,

  /// Nowhere.
  NONE;

  /// By its word on the command line.
  ///
  /// @throws IllegalArgumentException when it is another word
  public static IpEgress parse(String word) {
    return Arrays.stream(values())
        .filter(each -> each.word().equals(word))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "ip_egress '"
                        + word
                        + "' is not one of "
                        + Arrays.stream(values())
                            .map(IpEgress::word)
                            .collect(Collectors.joining(", "))));
  }

  private String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
