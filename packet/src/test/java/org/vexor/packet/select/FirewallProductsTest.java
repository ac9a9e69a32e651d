package org.vexor.packet.select;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.RequiresRoot;

/// Tests automatic selection with the real ufw and firewalld, and with tables that programs own or
/// share.
@RequiresRoot
final class FirewallProductsTest extends FirewallLab {
  /// iptables omits other base chains and sets from its listing, and fails on some rules of `nft`.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          add chain ip filter c { type filter hook input priority 0; policy drop; }  | policy drop
          add chain ip filter c { type filter hook output priority 0; policy drop; } | outgoing
          insert rule ip filter INPUT ip saddr { 192.0.2.1, 192.0.2.7 } accept; add rule ip filter INPUT drop | drop
          insert rule ip filter INPUT tcp dport { 22, 80 } drop                      |
          add chain ip filter c; add rule ip filter c meta mark set meta mark & 0xff or 0x100 |
          add rule ip filter INPUT meta mark set meta mark & 0xff or 0x100           | conntrack
          """)
  void followsNativeRulesInATableOfIptables(String commands, String named) {
    hosts.left().run("iptables-nft -A INPUT -m conntrack --ctstate INVALID -j DROP".split(" ", -1));
    hosts.left().run("nft", commands);
    assertProspect(named);
  }

  /// firewalld 2.2 and Vexor's tunnels own their tables.
  @ParameterizedTest
  @CsvSource({"9004,", "9005, policy drop"})
  void followsATableThatAProcessOwns(int port, String named) throws IOException {
    Process owner = new ProcessBuilder("nft", "-i").redirectOutput(Redirect.DISCARD).start();
    try (var commands = owner.outputWriter()) {
      commands.write(
          """
          add table inet owned { flags owner; }
          add chain inet owned input { type filter hook input priority 0; policy drop; }
          add rule inet owned input udp dport %d accept
          """
              .formatted(port));
      commands.flush();
      Await.until("the rule", () -> hosts.left().run("nft", "list ruleset").contains("dport"));
      assertProspect(named);
    } finally {
      owner.destroy();
    }
  }

  @Test
  void followsUfw() {
    assumeTrue(Files.exists(Path.of("/usr/sbin/ufw")), "needs ufw");
    String setup = "cp -a /etc/ufw /run/ufw; mount --bind /run/ufw /etc/ufw; ufw --force reset;";
    runIsolated(setup + "ufw allow 9005/udp; ufw --force enable");
    assertProspect("policy drop");
    hosts.left().run("nft", "flush ruleset");
    runIsolated(setup + "ufw allow 9004/udp; ufw --force enable");
    assertProspect(null);
    assertProspect(IPV6, null);
    hosts.left().run("nft", "flush ruleset");
    runIsolated(setup + "ufw allow 9004/udp; ufw deny out to 10.0.0.0/8; ufw --force enable");
    assertProspect("outgoing");
  }

  @ParameterizedTest
  @CsvSource({"9004,", "9005, reject"})
  void followsFirewalld(int port, String named) {
    assumeTrue(Files.exists(Path.of("/usr/sbin/firewalld")), "needs firewalld");
    runIsolated(
        """
        mkdir /run/dbus /run/config
        dbus-daemon --system --fork --nopidfile
        firewalld --nofork --nopid --log-file /run/log --system-config /run/config &
        until firewall-cmd --state; do kill -0 $!; sleep 0.2; done
        firewall-cmd --add-port=%d/udp
        """
            .formatted(port));
    assertProspect(named);
    assertProspect(IPV6, named);
  }

  /// Runs a script with its own `/run`. Its processes are killed when it ends, so their rules stay.
  private void runIsolated(String script) {
    hosts
        .left()
        .run(
            "unshare",
            "--mount-proc",
            "--pid",
            "--kill-child",
            "bash",
            "-ec",
            "mount -t tmpfs run /run; " + script);
  }
}
