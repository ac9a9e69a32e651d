package org.vexor.packet.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests [FirewallRules]. `naming(port)` returns the rules that list a UDP port, and
/// `refusing(port)` returns those of them that drop or reject datagrams.
final class FirewallRulesTest {
  private static final FirewallRules NFT =
      new FirewallRules(
          """
          table inet f {
          	chain input {
          		type filter hook input priority filter; policy accept;
          		udp dport 22001 drop
          		udp dport { 53, 8000-10000 } accept
          		tcp dport 22002 drop
          		ip saddr 10.0.0.0/8 udp dport 9004 counter packets 0 bytes 0 reject
          	}
          }
          """);

  @Test
  void findsNftRulesMatchingPort() {
    assertEquals(List.of("udp dport 22001 drop"), NFT.naming(22001));
    assertEquals(2, NFT.naming(9004).size());
    assertEquals(1, NFT.refusing(9004).size());
    assertEquals(List.of(), NFT.naming(22002));
    assertEquals(List.of(), NFT.naming(2200));
  }

  @Test
  void parsesIptablesSaveOutput() {
    var rules =
        new FirewallRules(
            """
            *filter
            :INPUT ACCEPT [0:0]
            -A INPUT -p udp -m udp --dport 9004 -j DROP
            -A INPUT -p udp -m multiport --dports 53,8000:8020 -j ACCEPT
            COMMIT
            """);
    assertEquals(1, rules.refusing(9004).size());
    assertEquals(1, rules.naming(8010).size());
    assertEquals(List.of(), rules.refusing(8010));
  }

  @Test
  void warnsAboutRuleForPort() {
    Finding finding = FirewallFindings.of(22001, Optional.of(NFT));
    assertEquals(State.WARN, finding.state());
    assertTrue(finding.fact().contains("udp dport 22001 drop"), finding.fact());
    assertEquals(State.OK, FirewallFindings.of(7, Optional.of(NFT)).state());
    assertEquals(State.UNKNOWN, FirewallFindings.of(7, Optional.empty()).state());
  }
}
