package org.vexor.packet.select;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.packet.Backend;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.SendOnly;
import org.vexor.packet.doctor.Doctor;
import org.vexor.packet.doctor.Finding;
import org.vexor.packet.doctor.State;
import org.vexor.packet.probe.HostEnvironment;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.RequiresRoot;

/// Tests that automatic selection obeys rules that `nft` and `iptables` have loaded.
@RequiresRoot
final class FirewallSelectionTest extends FirewallLab {
  private final List<Integer> receivingPorts = new ArrayList<>();

  /// The last column is a part of the rule that must be named, or empty if the port is admitted.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          accept | udp dport 9004 counter drop                                | udp dport 9004
          accept | udp dport 9005 drop; tcp dport 9004 reject with tcp reset  |
          accept | ip saddr 192.0.2.7 drop; udp dport 9004 accept             | 192.0.2.7
          accept | udp dport > 1024 limit rate over 9/second drop             | limit rate
          accept | udp dport != @ports drop; ip6 saddr fd00::/8 drop          |
          accept | udp dport @ports goto closed                               | in chain inet f closed
          accept | ip daddr 10.77.0.0/24 udp dport 9000-9100 reject           | reject
          accept | ip daddr 10.78.0.1 drop; ip saddr 127.0.0.0/8 drop         |
          accept | log prefix "drop it "; udp dport 9004 accept comment "drop" |
          accept | ip saddr . udp dport { 192.0.2.7 . 9004 } drop             | 192.0.2.7
          accept | udp dport vmap { 53 : accept, 9004 : jump closed }         | in chain inet f closed
          accept | ct state ! established,related drop                        | ct state
          drop   | iif lo accept; ct state established,related accept         | policy drop
          drop   | ct state invalid drop; udp dport @ports counter accept     |
          drop   | meta l4proto { tcp, udp } th dport 9004 accept             |
          drop   | ip saddr 10.0.0.0/8 udp dport 9004 accept                  | policy drop
          drop   | udp dport 9004 limit rate 9/second accept                  | policy drop
          drop   | iifname "eth1" accept                                      | policy drop
          drop   | iifname "v*" jump open; drop                               |
          drop   | udp sport 53 return; accept                                | policy drop
          drop   | ct state vmap { invalid : drop, new : jump open, established : accept } |
          drop   | ct state established limit rate 9/second accept; ct state new accept | policy drop
          drop   | fib saddr . iif oif missing drop; jump open                |
          accept | udp dport 9004 jump { counter; drop; }                     | jump
          accept | tcp dport 22 jump { accept; }; udp dport 9004 drop         | udp dport 9004
          accept | udp dport 9004 udp dport set 9005                          | 9005
          accept | meta mark set 5; ct mark set 6                             |
          accept | ip saddr @seen drop                                        |
          accept | ip saddr @seen drop; add @seen { ip saddr limit rate over 9/second } | @seen
          accept | iifname != "tailscale0*" ip saddr 100.64.0.0/10 drop       |
          accept | ip saddr 100.64.0.0/10 drop                                | 100.64.0.0
          accept | meta l4proto 16-18 drop                                    | l4proto
          drop   | udp dport vmap @verdicts                                   |
          drop   | iifname vmap { "v0" : jump nothing, * : accept }           | policy drop
          """)
  void followsNftables(String policy, String rules, String named) {
    load(policy, rules);
    assertProspect(named);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          inet   | filter hook output      | drop   | oif lo accept; oifname "wg0" accept | outgoing
          inet   | filter hook output      | drop   | ct state established accept         | outgoing
          inet   | filter hook output      | drop   | oifname "v0" meta l4proto udp accept |
          inet   | filter hook output      | accept | ip daddr 10.0.0.0/8 reject          | 10.0.0.0
          inet   | filter hook output      | accept | udp sport 53 drop; tcp dport 25 drop |
          ip6    | filter hook output      | drop   | counter                             |
          inet   | filter hook postrouting | accept | fib saddr type local drop           | outgoing
          inet   | route hook output       | accept | ip daddr 192.0.2.7 meta mark set 1  | mark
          ip     | nat hook prerouting     | accept | udp dport 9004 redirect to :9005    | redirect
          ip     | nat hook prerouting     | accept | udp dport 53 dnat to 172.17.0.2     |
          ip     | nat hook postrouting    | accept | oifname "v0" masquerade             |
          netdev | filter hook ingress device v0 | accept | udp dport 9004 drop           | 9004
          netdev | filter hook ingress device v0 | accept | udp dport 9005 drop           |
          """)
  void followsEveryHook(String family, String type, String policy, String rules, String named) {
    hosts
        .left()
        .run(
            "nft",
            "table %s f { chain c { type %s priority 0; policy %s; %s; }; }"
                .formatted(family, type, policy, rules));
    assertProspect(named);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -P INPUT DROP                                                        | policy
          -P INPUT DROP; -A INPUT -p udp -m multiport --dports 53,9000:9010 -j ACCEPT |
          -P INPUT DROP; -A INPUT -i v+ -m conntrack --ctstate NEW,ESTABLISHED -m comment --comment x -j ACCEPT |
          -P INPUT DROP; -A INPUT -s 10.0.0.0/8 -j ACCEPT                      | policy
          -N c; -A c -m addrtype --dst-type LOCAL -j RETURN; -A c -j DROP; -A INPUT -j c |
          -N c; -A c -p udp --dport 9004 -j REJECT; -A INPUT ! -i lo -g c      | 9004
          -A INPUT -p udp -m recent --update --hitcount 6 -j DROP              | recent
          -A INPUT -p udp ! --dport 9004 -j DROP; -A INPUT -p tcp -j DROP; -A INPUT -j LOG |
          -t raw -A PREROUTING -p udp --dport 9004 -j DROP                     | 9004
          -P FORWARD DROP; -t raw -A PREROUTING -d 172.17.0.2 ! -i docker0 -j DROP |
          -t nat -A PREROUTING -p udp --dport 9004 -j REDIRECT --to-ports 9005 | REDIRECT
          -N D -t nat; -t nat -A OUTPUT ! -d 127.0.0.0/8 -m addrtype --dst-type LOCAL -j D; -t nat -A D -p udp --dport 53 -j DNAT --to 172.17.0.2 |
          -A INPUT ! -i tailscale0 -s 100.64.0.0/10 -j DROP                    |
          -A OUTPUT ! -o wg0 -m addrtype ! --dst-type LOCAL -j REJECT          | outgoing
          -t mangle -A OUTPUT -j CONNMARK --restore-mark                       | restore-mark
          -A INPUT -m state --state UNTRACKED -j DROP; -t raw -A PREROUTING -p udp --dport 9004 -j CT --notrack | UNTRACKED
          -A INPUT -m state --state UNTRACKED -j DROP; -t raw -A PREROUTING -p udp --dport 9005 -j NOTRACK |
          -t mangle -A OUTPUT -j CONNMARK --save-mark                          |
          -A INPUT -m comment --comment -j -j DROP                             | DROP
          -t raw -A PREROUTING -m rpfilter --validmark -j RETURN; -t raw -A PREROUTING -j DROP |
          """)
  void followsIptables(String commands, String named) {
    for (String tool : List.of("iptables-nft", "iptables-legacy")) {
      hosts.left().run("nft", "flush ruleset");
      for (String command : commands.split("; ", -1)) {
        hosts.left().run((tool + " -w " + command).split(" ", -1));
      }
      assertProspect(named);
    }
  }

  @ParameterizedTest
  @CsvSource({"udp dport 9004 accept, OK", "udp dport 9005 accept, WARN"})
  void doctorWarnsOnlyIfThePortIsNotAdmitted(String rule, State expected) {
    load("drop", rule);
    assertEquals(
        List.of(expected),
        new Doctor(HostEnvironment.here())
            .examine(AUTOMATIC, 1).findings().stream()
                .filter(finding -> finding.topic().equals("firewall"))
                .map(Finding::state)
                .toList());
  }

  @Test
  void onlyARequestBypassesTheFirewall() {
    load("drop", "iif lo accept");
    try (PacketEngine engine = PacketEngines.open(AUTOMATIC)) {
      assertNotEquals(Backend.AF_XDP, engine.report().backend());
      assertTrue(engine.report().toText().contains("allow 9004/udp"), engine.report()::toText);
    }
    try (var engine = PacketEngines.open(AUTOMATIC.withPreference(BackendPreference.AF_XDP))) {
      open(engine, 9004);
      awaitDatagram(engine, 9004);
    }
  }

  @Test
  void followsRulesThatChangeAfterTheStart() {
    try (PacketEngine engine = PacketEngines.open(AUTOMATIC)) {
      open(engine, 9004);
      open(engine, 9005);
      awaitBackend(engine, true);
      load("accept", "udp dport 9004 drop");
      awaitBackend(engine, false);
      send(9004);
      awaitDatagram(engine, 9005);
      assertFalse(receivingPorts.contains(9004));
      hosts.left().run("nft", "flush ruleset");
      awaitBackend(engine, true);
      awaitDatagram(engine, 9004);
      assertEquals(Backend.AF_XDP, engine.report().backend());
    }
  }

  @Test
  void checksEveryPortThatReceives() {
    load("drop", "udp dport 9004 accept");
    try (PacketEngine engine = PacketEngines.open(AUTOMATIC)) {
      open(engine, 9004);
      PacketPort _ = engine.open(PortOptions.bind(BIND.withPort(0)), SendOnly.HANDLER);
      PacketPort closed = open(engine, 9005);
      send(9005);
      awaitDatagram(engine, 9004);
      assertFalse(receivingPorts.contains(9005));
      awaitBackend(engine, false);
      closed.close();
      awaitBackend(engine, true);
    }
  }

  @Test
  void outputRulesApplyToAPortThatOnlySends() {
    try (PacketEngine engine = PacketEngines.open(AUTOMATIC)) {
      PacketPort port = engine.open(PortOptions.bind(BIND.withPort(0)), SendOnly.HANDLER);
      hosts.left().run("ping", "-c", "1", "-w", "10", hosts.right().ipv4());
      hosts
          .left()
          .run("nft", "table ip f { chain c { type filter hook output priority 0; drop; }; }");
      var peer = Endpoint.parse(hosts.right().ipv4() + ":9");
      // The first datagrams can reach the socket because the neighbor is not resolved yet.
      drive(
          engine,
          () -> {
            boolean _ = port.send(MemorySegment.ofArray(new byte[1]), 0, 1, peer);
            return port.counters().drops().getOrDefault(DropReason.SEND_REFUSED, 0L) > 1000;
          });
      long sent = port.counters().sent();
      assertTrue(port.send(MemorySegment.ofArray(new byte[1]), 0, 1, peer));
      drive(engine, () -> port.queued() == 0);
      assertEquals(sent, port.counters().sent());
    }
  }

  @Test
  void aRefusedFamilyOfADualStackPortLeavesTheOtherOnAfXdp() {
    load("accept", "meta nfproto ipv6 udp dport 9004 drop");
    try (PacketEngine engine = PacketEngines.open(AUTOMATIC)) {
      open(engine, 9004);
      PacketPort ipv6 = engine.open(PortOptions.bind(Endpoint.parse("[::]:9004")), (_, _) -> {});
      hosts.right().run("bash", "-c", "echo hello >/dev/udp/" + hosts.left().ipv6() + "/9004");
      awaitDatagram(engine, 9004);
      var report = engine.report();
      assertEquals(Backend.AF_XDP, report.backend());
      assertEquals(0, report.kernelCounters().get("socket_received"));
      assertEquals(0, ipv6.counters().received());
      assertTrue(
          report.toText().contains(ipv6.localEndpoint() + " uses its kernel socket"),
          report::toText);

      // The output hook sees only the datagrams that the kernel sends.
      hosts
          .left()
          .run(
              "nft",
              "add chain inet f o { type filter hook output priority 0; }; add rule inet f o udp sport 9004 counter");
      var peer = Endpoint.parse("[" + hosts.right().ipv6() + "]:9");
      assertTrue(ipv6.send(MemorySegment.ofArray(new byte[1]), 0, 1, peer));
      drive(engine, () -> ipv6.counters().sent() == 1);
      assertTrue(hosts.left().run("nft", "list chain inet f o").contains("packets 1 "));
    }
  }

  private void load(String policy, String rules) {
    hosts
        .left()
        .run(
            "nft",
            """
            table inet f {
              set ports { type inet_service; elements = { 1, 2, 3, 4, 5, 6, 7, 9004 }; }
              set seen { type ipv4_addr; flags dynamic; }
              map verdicts { type inet_service : verdict; elements = { 1 : drop, 9004 : accept }; }
              chain nothing { }
              chain open { udp dport 9004 accept; }
              chain closed { drop; }
              chain input { type filter hook input priority 0; policy %s; %s; }
            }
            """
                .formatted(policy, rules));
  }

  private PacketPort open(PacketEngine engine, int port) {
    return engine.open(PortOptions.bind(BIND.withPort(port)), (_, _) -> receivingPorts.add(port));
  }

  private void send(int port) {
    hosts.right().run("bash", "-c", "echo hello >/dev/udp/10.77.0.1/" + port);
  }

  private void awaitDatagram(PacketEngine engine, int port) {
    send(port);
    drive(engine, () -> receivingPorts.contains(port));
  }

  private static void awaitBackend(PacketEngine engine, boolean isXdp) {
    drive(engine, () -> (engine.report().backend() == Backend.AF_XDP) == isXdp);
  }

  private static void drive(PacketEngine engine, Await.Condition condition) {
    Await.drive(
        () -> engine.report().toText(),
        condition,
        () -> {
          engine.await(1_000_000);
          int _ = engine.doWork();
        });
  }
}
