package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.Main;
import org.vexor.node.VexorProcess;
import org.vexor.node.status.StatusClient;
import org.vexor.node.status.StatusException;
import org.vexor.node.status.StatusTable;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Tests the setup that docs/firewall.md describes. A firewall allows the node's host (`office`) to
/// send only to one proxy: first an HTTP proxy on port 3128 ([OfficeProxy], with the credentials
/// `me:p@ss`), and then a MASQUE proxy on port 4443. The other host (`server`) runs both proxies, a
/// local cluster (`vexor localnet`) and an aggregator. Only the proxies can resolve the host names
/// `cluster.example` and `proxy.example`.
@RequiresRoot
final class EgressFirewallTest {
  /// The IPv4 address that [VirtualHosts] gives its right-hand host, the server.
  private static final String SERVER_ADDRESS = "10.77.0.2";

  @TempDir private Path directory;
  private final ArrayDeque<VexorProcess> processes = new ArrayDeque<>();

  @AfterEach
  void close() {
    processes.forEach(VexorProcess::close);
  }

  @Test
  void aNodeFollowsAClusterThroughItsOnlyPermittedProxy() throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/sbin/nft")), "nft is not installed");
    Files.writeString(directory.resolve("clients"), "basic node-1 secret\n");
    Files.writeString(directory.resolve("token"), "0123456789abcdef0123456789abcdef\n");
    Files.writeString(directory.resolve("hosts"), "127.0.0.1 cluster.example proxy.example\n");
    try (var hosts =
        VirtualHosts.create(
            "vxegress",
            new VirtualHosts.Options(
                /* queues= */ 1,
                /* mtu= */ 1500,
                /* ipv6= */ false,
                /* transmitChecksumOffload= */ false))) {
      VirtualHosts.Host office = hosts.left();
      VirtualHosts.Host server = hosts.right();
      office.ip("route", "add", "default", "via", SERVER_ADDRESS);
      VexorProcess proxy = startProxy(server);
      VexorProcess localnet =
          start(server, "", Main.class, "localnet --nodes 2 --tps 10 --seconds 300");
      var _ = start(server, "", OfficeProxy.class, SERVER_ADDRESS + " 3128");
      // Wait for the start-up line in which the proxy lists its allowed destinations.
      var _ = awaitMatch(proxy, "(allowed)");
      VexorProcess aggregator =
          start(
              server,
              "",
              Main.class,
              "aggregate --listen 127.0.0.1:9100 --cert DIR/pki/cert.pem --key DIR/pki/key.pem --token DIR/token");
      String entrypoint =
          "cluster.example:" + awaitMatch(localnet, "gossip entrypoint 127.0.0.1:(\\d+)");
      String httpProxy = "HTTPS_PROXY=http://me:p%40ss@" + SERVER_ADDRESS + ":3128";
      permitOnly(office, "tcp dport 3128");
      Files.writeString(directory.resolve("office-hosts"), SERVER_ADDRESS + " proxy.example\n");
      for (String hostsFile : List.of("/dev/null", "DIR/office-hosts")) {
        VexorProcess proxyDoctor =
            start(
                office,
                httpProxy + " JDK_JAVA_OPTIONS=-Djdk.net.hosts.file=" + hostsFile,
                Main.class,
                "doctor --proxy proxy.example:4443 --ca DIR/pki/ca.pem --auth DIR/clients");
        assertEquals(0, proxyDoctor.awaitExit(), () -> proxyDoctor.out() + " " + proxyDoctor.err());
      }
      int _ = proxy.terminate();

      // This resets the counter, which includes the doctor's UDP probes.
      permitOnly(office, "tcp dport 3128");
      VexorProcess node = startNode(office, httpProxy, "proxy.example", entrypoint, "behind-http");
      var _ = awaitMatch(node, "(waiting for the MASQUE proxy)");
      node.await(() -> statusTable().contains("waiting for the MASQUE proxy proxy.example"));
      assertTrue(httpGet(office, "livez").startsWith("HTTP/1.1 200"));
      for (String path : List.of("", "readyz")) {
        assertTrue(
            httpGet(office, path).matches("(?s)HTTP/1.1 503.*waiting for the MASQUE proxy.*"));
      }
      assertTrue(httpGet(office, "metrics").contains("vexor_ready 0"));
      var _ = startProxy(server);
      var _ = awaitMatch(node, "(ready over HTTP/2)");
      assertFollowsCluster(node, office, aggregator, "behind-http");

      permitOnly(office, "th dport 4443");
      // The next node's assertions include that nothing has bypassed the proxy.
      VexorProcess doctor =
          start(
              office,
              "",
              Main.class,
              ("doctor --entrypoint %s --rpc http://cluster.example:8899 --enable-masque"
                      + " --masque-proxy-host %s --masque-proxy-port 4443 --masque-ca DIR/pki/ca.pem"
                      + " --masque-auth DIR/clients --masque-policy require --masque-bind --cluster-timeout 15")
                  .formatted(entrypoint, SERVER_ADDRESS));
      for (String check : List.of("entrypoint", "rpc", "gossip", "shreds")) {
        var _ = awaitMatch(doctor, "(ok +" + check + " )");
      }
      int _ = doctor.awaitExit();
      node = startNode(office, "", SERVER_ADDRESS, entrypoint, "behind-masque");
      var _ = awaitMatch(node, "(ready over HTTP/3)");
      assertFollowsCluster(node, office, aggregator, "behind-masque");
    }
  }

  private VexorProcess startProxy(VirtualHosts.Host server) throws IOException {
    return start(
        server,
        "JDK_JAVA_OPTIONS=-Djdk.net.hosts.file=DIR/hosts",
        Main.class,
        "proxy --listen 0.0.0.0:4443 --self-signed DIR/pki --cert-name proxy.example --auth DIR/clients"
            + " --allow 127.0.0.0/8 --bound-udp 127.0.0.1 --bound-udp-ports 10000-10010"
            + " --status-socket none");
  }

  private VexorProcess startNode(
      VirtualHosts.Host office, String environment, String proxy, String entrypoint, String name)
      throws IOException {
    return start(
        office,
        environment + " SSL_CERT_FILE=DIR/pki/ca.pem",
        Main.class,
        ("run --entrypoint %s --rpc http://cluster.example:8899 --enable-masque"
                + " --masque-proxy-host %s --masque-proxy-port 4443 --masque-ca DIR/pki/ca.pem"
                + " --masque-auth DIR/clients --masque-policy require --masque-bind"
                + " --report-to https://proxy.example:9100 --report-token DIR/token --report-as %s"
                + " --metrics 8080 --status-socket DIR/status.sock")
            .formatted(entrypoint, proxy, name));
  }

  /// Asserts that the node has its TVU on a port of the MASQUE proxy (10000-10009), reports to the
  /// aggregator as `name`, sees finalized blocks, and sends nothing that the firewall counts as a
  /// bypass. Then stops the node, and checks that its log does not contain its host's address.
  private void assertFollowsCluster(
      VexorProcess node, VirtualHosts.Host office, VexorProcess aggregator, String name)
      throws InterruptedException {
    var _ = awaitMatch(node, "(tvu +127\\.0\\.0\\.1:1000\\d)");
    var _ = awaitMatch(aggregator, "(" + name + " connected)");
    var _ = awaitMatch(node, "(final: in [a-z ]+, [0-9.]+ % of stake)");
    node.await(() -> statusTable().matches("(?s).*aggregator +ready.*"));
    String bypassed = office.run("nft", "list", "counter", "ip", "egress", "bypassed");
    assertTrue(bypassed.contains("packets 0 "), bypassed);
    assertEquals(0, node.terminate());
    assertFalse(node.err().toString().contains(office.ipv4()), node.err()::toString);
  }

  /// Installs an IPv4 firewall that accepts only packets to the server that satisfy the nftables
  /// expression `match`, and loopback traffic other than DNS queries. Dropped packets are counted
  /// as `bypassed`, except TCP segments without SYN, which may be left over from the previous
  /// node's connection.
  private static void permitOnly(VirtualHosts.Host office, String match) {
    office.run(
        "nft",
        """
        flush ruleset
        add table ip egress
        add counter ip egress bypassed
        add chain ip egress out { type filter hook output priority 0; }
        add rule ip egress out ip daddr %s %s accept
        add rule ip egress out oif lo th dport != 53 accept
        add rule ip egress out tcp flags & syn == 0 drop
        add rule ip egress out counter name bypassed drop
        """
            .formatted(SERVER_ADDRESS, match));
  }

  private String statusTable() {
    try {
      return StatusTable.of(StatusClient.query(directory.resolve("status.sock")));
    } catch (StatusException e) {
      return e.toString();
    }
  }

  private static String httpGet(VirtualHosts.Host office, String path) {
    return office.run(
        "bash",
        "-c",
        "exec 3<>/dev/tcp/127.0.0.1/8080; printf 'GET /%s HTTP/1.1\\r\\nHost: localhost\\r\\nConnection: close\\r\\n\\r\\n' >&3; cat <&3"
            .formatted(path));
  }

  /// Starts a main class on `host`. `DIR` in the environment and arguments stands for the test's
  /// directory.
  private VexorProcess start(
      VirtualHosts.Host host, String environment, Class<?> main, String arguments)
      throws IOException {
    List<String> prefix =
        splitArguments(
            "ip netns exec %s env JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 %s"
                .formatted(host.namespace(), environment));
    processes.push(VexorProcess.startWithWrapper(prefix, main, splitArguments(arguments)));
    return processes.getFirst();
  }

  private List<String> splitArguments(String line) {
    return Stream.of(line.strip().split(" +", -1))
        .map(word -> word.replace("DIR", directory.toString()))
        .toList();
  }

  /// Waits until the process's output matches `regex`, and returns the first capturing group.
  private static String awaitMatch(VexorProcess process, String regex) {
    Pattern pattern = Pattern.compile(regex);
    process.await(() -> pattern.matcher(process.out() + " " + process.err()).find());
    return pattern
        .matcher(process.out() + " " + process.err())
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }
}
