package org.vexor.gateway.ip;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/// How the proxy forwards tunneled packets that are not for another client.
public enum IpEgress {
  /// The kernel forwards them, as the operator has configured it.
  KERNEL,

  /// The proxy enables forwarding and masquerading while it runs.
  NAT,

  /// They are dropped.
  NONE;

  /// Parses the keyword of `--ip-egress`.
  ///
  /// @throws IllegalArgumentException if it is unknown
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
