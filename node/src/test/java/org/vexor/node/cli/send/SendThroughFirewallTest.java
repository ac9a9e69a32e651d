package org.vexor.node.cli.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.VexorProcess;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Tests `vexor tpu send` with MASQUE fallback. The sender runs in one network namespace,
/// `hosts.left()`. A TPU server (the leader) and a proxy run in another, `hosts.right()`, whose
/// address is 10.77.0.2. A firewall blocks the direct path to the leader.
@RequiresRoot
final class SendThroughFirewallTest {
  private static final int LEADER_PORT = 22_009;
  private static final int PROXY_PORT = 22_443;
  private static final int TRANSACTION_COUNT = 1_500;

  @TempDir private Path directory;

  private static VexorProcess startOnHost(VirtualHosts.Host host, String... arguments)
      throws Exception {
    return VexorProcess.startWithWrapper(
        List.of("ip", "netns", "exec", host.namespace()), arguments);
  }

  private static void blockDirectPath(VirtualHosts hosts) {
    VirtualHosts.Host host = hosts.right();
    host.run("nft", "add", "table", "inet", "wall");
    host.run("nft", "add chain inet wall in { type filter hook input priority 0; }");
    host.run(
        "nft",
        "add rule inet wall in ip saddr "
            + hosts.left().ipv4()
            + " udp dport "
            + LEADER_PORT
            + " counter drop");
  }

  @Test
  void fallsBackToTheTunnelUntilTheDirectPathRecovers() throws Exception {
    Assumptions.assumeTrue(Files.isExecutable(Path.of("/usr/sbin/nft")), "nft is not installed");
    try (VirtualHosts hosts = VirtualHosts.create("vxwall");
        VexorProcess leader =
            startOnHost(
                hosts.right(),
                "tpu",
                "serve",
                "--backend",
                "udp", // AF_XDP would bypass the firewall
                "--listen",
                hosts.right().ipv4() + ":" + LEADER_PORT);
        VexorProcess proxy =
            startOnHost(
                hosts.right(),
                "proxy",
                "--listen",
                hosts.right().ipv4() + ":" + PROXY_PORT,
                "--self-signed",
                directory.toString(),
                "--auth",
                Files.writeString(directory.resolve("auth"), "basic alice secret\n").toString(),
                "--allow",
                hosts.right().ipv4() + "/32")) {
      blockDirectPath(hosts);
      // Wait for the "allowed" line, which ends the start-up output of the proxy.
      proxy.await(() -> proxy.out().stream().anyMatch(line -> line.startsWith("  allowed")));
      leader.await(() -> !leader.out().isEmpty() || !leader.err().isEmpty());
      try (VexorProcess sender = startSender(hosts)) {
        String fallbackLine =
            sender.awaitErr(line -> line.contains(": tunnel by 10.77.0.2:" + PROXY_PORT));
        assertTrue(fallbackLine.contains("because the direct path failed"), fallbackLine);
        hosts.right().run("nft", "delete", "table", "inet", "wall");
        sender.awaitErr(line -> line.endsWith(": direct, because the direct path has recovered"));
        assertEquals(0, sender.awaitExit(), () -> sender.out() + " " + sender.err());
        assertTrue(
            sender.out().contains("  delivered       " + TRANSACTION_COUNT),
            () -> sender.out().toString());
      }
    }
  }

  private VexorProcess startSender(VirtualHosts hosts) throws Exception {
    return startOnHost(
        hosts.left(),
        "tpu",
        "send",
        "--backend",
        "udp",
        "--to",
        hosts.right().ipv4() + ":" + LEADER_PORT,
        "--count",
        Integer.toString(TRANSACTION_COUNT),
        "--rate",
        "150",
        "--enable-masque",
        "--masque-proxy-host",
        hosts.right().ipv4(),
        "--masque-proxy-port",
        Integer.toString(PROXY_PORT),
        "--masque-ca",
        directory.resolve("ca.pem").toString(),
        "--masque-auth",
        directory.resolve("auth").toString());
  }
}
