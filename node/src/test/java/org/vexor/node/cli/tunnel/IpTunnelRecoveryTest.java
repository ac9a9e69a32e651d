package org.vexor.node.cli.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.NoNameServers;
import org.vexor.node.VexorProcess;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Tests that an IP tunnel recovers from failures and restores the host's network state afterwards.
///
/// The clients run in the network namespace `hosts.left()` and the proxy in `hosts.right()`. The
/// two are linked by the veth interface `v0`, which `hosts.cut()` deletes and `hosts.join()`
/// creates again. Inside the tunnel, the proxy is 198.18.0.1, and its pool has the single client
/// address 198.18.0.2.
@RequiresRoot
final class IpTunnelRecoveryTest {
  private static final String PROXY_PORT_SUFFIX = ":22544";
  private static final Pattern MTU_PATTERN = Pattern.compile("mtu (\\d+)");

  @TempDir private Path directory;
  private final VirtualHosts hosts = VirtualHosts.create("vxlife");
  private String initialState = "";

  @BeforeEach
  void recordState() {
    initialState = networkState();
  }

  @AfterEach
  void removeHosts() {
    hosts.close();
  }

  /// Returns the client host's addresses, routes and routing rules, except the addresses and routes
  /// of its veth interface `v0`.
  private String networkState() {
    return hosts
        .left()
        .run(
            "sh",
            "-c",
            "(ip -br addr; ip route show table all; ip -6 route show table all) | grep -v v0;"
                + " ip rule; ip -6 rule");
  }

  private VexorProcess start(VirtualHosts.Host host, String... arguments) throws IOException {
    return VexorProcess.startWithWrapper(NoNameServers.on(host), arguments);
  }

  private VexorProcess startProxy() throws IOException {
    VexorProcess proxy =
        start(
            hosts.right(),
            "proxy",
            "--listen",
            hosts.right().ipv4() + PROXY_PORT_SUFFIX,
            "--self-signed",
            directory.toString(),
            "--auth",
            Files.writeString(directory.resolve("auth"), "basic alice secret\nbasic bob secret\n")
                .toString(),
            "--ip-pool",
            "198.18.0.0/30",
            "--status-socket",
            "none");
    proxy.await(() -> proxy.out().stream().anyMatch(line -> line.startsWith("  IP tunnels")));
    return proxy;
  }

  /// Starts a tunnel client that uses `name` as both its user name and its TUN device's name.
  private VexorProcess startClient(String name) throws IOException {
    return start(
        hosts.left(),
        "tunnel",
        "ip",
        "--tun",
        name,
        "--proxy",
        "https://" + name + ":secret@" + hosts.right().ipv4() + PROXY_PORT_SUFFIX,
        "--ca",
        directory.resolve("ca.pem").toString(),
        "--status-socket",
        "none");
  }

  private static void awaitLine(VexorProcess process, String text) {
    process.await(() -> process.out().stream().anyMatch(line -> line.contains(text)));
  }

  private static boolean kill(VexorProcess process) {
    return ProcessHandle.of(process.pid()).orElseThrow().destroyForcibly();
  }

  private boolean hasTunnelAddress(String device) {
    return hosts
        .left()
        .run("ip", "-br", "addr")
        .lines()
        .anyMatch(line -> line.startsWith(device) && line.contains("198.18.0.2/32"));
  }

  /// Returns whether an unfragmented ping through the tunnel succeeds.
  ///
  /// @param packetBytes the size of the IP packet, including 28 bytes of IPv4 and ICMP headers
  private boolean pingSucceeds(int packetBytes) {
    String ping = "ping -c 1 -W 1 -M do -s " + (packetBytes - 28) + " 198.18.0.1 || true";
    return hosts.left().run("sh", "-c", ping).contains(" 0% packet loss");
  }

  /// Returns the MTU of the route to the proxy through the TUN device `device`.
  private int mtu(String device) {
    var matcher =
        MTU_PATTERN.matcher(hosts.left().run("ip", "route", "get", "198.18.0.1", "oif", device));
    assertTrue(matcher.find());
    return Integer.parseInt(matcher.group(1));
  }

  @Test
  void survivesAProxyRestartALinkFlapAndAnMtuChange() throws Exception {
    try (VexorProcess firstProxy = startProxy();
        VexorProcess client = startClient("alice")) {
      client.await(() -> hasTunnelAddress("alice") && pingSucceeds(1_400));
      assertTrue(kill(firstProxy));
      awaitLine(client, "lost");
      assertTrue(
          hasTunnelAddress("alice"),
          "the interface must keep its address while the tunnel is down");
      try (VexorProcess _ = startProxy()) {
        client.await(() -> pingSucceeds(100));
        hosts.cut();
        assertTrue(!pingSucceeds(100));
        hosts.join();
        client.await(() -> pingSucceeds(100));
        for (VirtualHosts.Host host : List.of(hosts.left(), hosts.right())) {
          host.ip("link", "set", "v0", "mtu", "1300");
        }
        // The client detects the smaller MTU only after large packets are lost, so each attempt
        // sends a ping as large as the current MTU.
        client.await(() -> pingSucceeds(mtu("alice")) && mtu("alice") < 1_300);
        assertEquals(0, client.terminate());
      }
    }
    hosts.left().ip("link", "set", "v0", "mtu", "1500");
    assertEquals(initialState, networkState());
  }

  @Test
  void aKilledClientsAddressIsReassignedAndItsRulesAreRemoved() throws Exception {
    try (VexorProcess _ = startProxy();
        VexorProcess alice = startClient("alice")) {
      alice.await(() -> hasTunnelAddress("alice"));
      try (VexorProcess bob = startClient("bob")) {
        awaitLine(bob, "pool is exhausted");
        assertTrue(kill(alice));
        bob.await(() -> hasTunnelAddress("bob") && pingSucceeds(1_400));
        assertEquals(0, bob.terminate());
      }
    }
    assertEquals(initialState, networkState());
  }
}
