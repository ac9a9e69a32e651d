package org.vexor.node.cli.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.VexorProcess;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Tests NAT egress from an IP tunnel to an external host that has no route back to the address
/// pool.
///
/// Each [VirtualHosts] is a pair of linked network namespaces, `left` and `right`. In the first
/// pair, `left` runs the tunnel client and `right` runs the proxy. The second pair supplies the
/// external host.
@RequiresRoot
final class HostNatTest {
  private static final String EXTERNAL_ADDRESS = "192.0.2.9";
  private static final int PORT = 22_543;

  @TempDir private Path directory;

  @BeforeEach
  void requireNft() {
    Assumptions.assumeTrue(Files.isExecutable(Path.of("/usr/sbin/nft")), "nft is not installed");
  }

  private static VexorProcess startOn(VirtualHosts.Host host, String... arguments)
      throws Exception {
    return VexorProcess.startWithWrapper(
        List.of("ip", "netns", "exec", host.namespace()), arguments);
  }

  private static void linkHosts(VirtualHosts.Host proxy, VirtualHosts.Host external) {
    proxy.run(
        "ip", "link", "add", "out", "type", "veth", "peer", "in", "netns", external.namespace());
    proxy.run("ip", "addr", "add", "192.0.2.1/24", "dev", "out");
    proxy.run("ip", "link", "set", "out", "up");
    external.run("ip", "addr", "add", EXTERNAL_ADDRESS + "/24", "dev", "in");
    external.run("ip", "link", "set", "in", "up");
  }

  private VexorProcess startProxy(VirtualHosts.Host host) throws Exception {
    VexorProcess proxy =
        startOn(
            host,
            "proxy",
            "--listen",
            host.ipv4() + ":" + PORT,
            "--self-signed",
            directory.toString(),
            "--auth",
            Files.writeString(directory.resolve("auth"), "basic alice secret\n").toString(),
            "--allow",
            "192.0.2.0/24",
            "--ip-pool",
            "198.18.0.0/24",
            "--ip-egress",
            "nat");
    proxy.await(() -> proxy.out().stream().anyMatch(line -> line.startsWith("  IP tunnels")));
    return proxy;
  }

  private VexorProcess startClient(VirtualHosts.Host host, VirtualHosts.Host proxy)
      throws Exception {
    return startOn(
        host,
        "tunnel",
        "ip",
        "--proxy",
        "https://alice:secret@" + proxy.ipv4() + ":" + PORT,
        "--ca",
        directory.resolve("ca.pem").toString(),
        "--target",
        EXTERNAL_ADDRESS);
  }

  @Test
  void masqueradesClientsAndRemovesItsRules() throws Exception {
    try (VirtualHosts hosts = VirtualHosts.create("vxnat");
        VirtualHosts external = VirtualHosts.create("vxout")) {
      linkHosts(hosts.right(), external.left());
      // After the proxy is killed, at least its NAT table, vexor_nat, must be gone. After a clean
      // exit, all of its nftables tables (those with "vexor" in their names) must be gone.
      for (boolean killProxy : new boolean[] {true, false}) {
        try (VexorProcess proxy = startProxy(hosts.right());
            VexorProcess client = startClient(hosts.left(), hosts.right())) {
          client.await(
              () ->
                  hosts
                      .left()
                      .run("ip", "-4", "route", "show", "table", "all")
                      .contains(EXTERNAL_ADDRESS));
          assertTrue(
              hosts
                  .left()
                  .run("ping", "-c", "3", "-i", "0.2", EXTERNAL_ADDRESS)
                  .contains(" 0% packet loss"));
          if (killProxy) {
            assertTrue(ProcessHandle.of(proxy.pid()).orElseThrow().destroyForcibly());
          } else {
            assertEquals(0, proxy.terminate());
          }
          proxy.await(
              () ->
                  !hosts
                      .right()
                      .run("nft", "list", "tables")
                      .contains(killProxy ? "vexor_nat" : "vexor"));
        }
      }
    }
  }
}
