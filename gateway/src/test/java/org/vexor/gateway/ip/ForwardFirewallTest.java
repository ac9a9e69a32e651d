package org.vexor.gateway.ip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.masque.proxy.policy.Network;

final class ForwardFirewallTest {
  private static List<String> warnings(String family, String policy, String rule) {
    return ForwardFirewall.inNftables(
        "table %s filter {\n\tchain FORWARD {\n\t\ttype filter hook forward priority 0; policy %s;\n\t\t%s\n\t}\n}\n"
            .formatted(family, policy, rule),
        List.of(Network.parse("10.99.0.0/24")));
  }

  @ParameterizedTest
  @CsvSource({
    "drop, jump DOCKER-USER, iptables -I DOCKER-USER",
    "drop, jump ufw-before-forward, ufw route allow",
    "accept, counter reject, iptables -I FORWARD"
  })
  void theFixMatchesTheFirewall(String policy, String rule, String fix) {
    assertTrue(warnings("ip", policy, rule).getFirst().contains(fix));
  }

  @ParameterizedTest
  @CsvSource({
    "ip, accept, ct state invalid drop",
    "ip6, drop, counter",
    "ip, drop, ip saddr 10.99.0.0/24 accept"
  })
  void harmlessChainsAreNotReported(String family, String policy, String rule) {
    assertEquals(List.of(), warnings(family, policy, rule));
  }
}
