package org.vexor.node.cli.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.vexor.node.cli.tunnel.NetworkLab.DNS;
import static org.vexor.node.cli.tunnel.NetworkLab.await;
import static org.vexor.node.cli.tunnel.NetworkLab.runOn;
import static org.vexor.node.cli.tunnel.NetworkLab.sh;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.node.VexorProcess;
import org.vexor.testkit.net.RequiresRoot;

/// Verifies that a full tunnel is ready only while the host resolves names.
@RequiresRoot
final class ResolverCheckTest {
  private static final String PROXY = "198.51.100.2";
  private static final String REFUSING = "203.0.113.54";
  private static final String SILENT = "203.0.113.55";

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"ip", "transparent"})
  void readinessFollowsTheHostsNameServers(String mode) throws Exception {
    try (var lab = new NetworkLab(directory)) {
      // Without an upstream server, dnsmasq refuses every query.
      sh(lab.router, "ip addr add %s dev lo".formatted(REFUSING));
      var _ =
          lab.spawn(
              lab.router, "provider", "dnsmasq -d -C /dev/null -R -h -z -I lo -a " + REFUSING);
      await("the name server", () -> sh(lab.router, "ss -lun").contains(REFUSING + ":53"));
      var _ = lab.startProxy(PROXY, 99);
      Files.writeString(directory.resolve("etc/hosts"), PROXY + " proxy.test\n");
      useNameServers(REFUSING);
      VexorProcess tunnel = lab.startTunnel(mode + " --metrics 9100");
      var _ = tunnel.awaitErr(line -> line.contains("/metrics"));
      await(
          "a report of the refusal",
          () -> {
            assertFalse(isReady(lab));
            return output(tunnel).contains(REFUSING + " responds with Refused(5); set --dns");
          });

      useNameServers(REFUSING, DNS);
      await("readiness", () -> isReady(lab));

      useNameServers(SILENT);
      tunnel.await(() -> output(tunnel).contains("no response through the tunnel from " + SILENT));
      await("the loss of readiness", () -> !isReady(lab));
      assertEquals(0, tunnel.terminate());

      VexorProcess split =
          lab.startTunnel(mode + " --metrics 9100 --route 203.0.113.0/24 --dns " + REFUSING);
      var _ = split.awaitErr(line -> line.contains("/metrics"));
      await(
          "readiness of a split tunnel, whose server may refuse public names", () -> isReady(lab));
      assertEquals(0, split.terminate());

      var _ =
          lab.spawn(
              lab.laptop,
              "resolver",
              "dnsmasq -d -C /dev/null -R -h -z -a 127.0.0.2 -S " + REFUSING);
      await("the local resolver", () -> sh(lab.laptop, "ss -lun").contains("127.0.0.2:53"));
      useNameServers("127.0.0.2");
      VexorProcess forwarded =
          lab.startTunnel(mode + " --metrics 9100 --route 203.0.113.0/24 --dns " + REFUSING);
      var _ = forwarded.awaitErr(line -> line.contains("/metrics"));
      await("the same behind a local resolver", () -> isReady(lab));
      assertEquals(0, forwarded.terminate());
      useNameServers(SILENT);

      var _ =
          lab.startTunnel(mode + " --metrics 9100 --dns " + DNS)
              .awaitErr(line -> line.contains("/metrics"));
      await("readiness with --dns", () -> isReady(lab));
      Files.writeString(directory.resolve("etc/resolv.conf"), "");
      await("the loss of readiness without a name server", () -> !isReady(lab));
    }
  }

  @Test
  void aSplitTunnelNeedsItsOwnServerAndThatOfTheHost() throws Exception {
    try (var lab = new NetworkLab(directory)) {
      sh(lab.router, "ip addr add %s dev lo".formatted(REFUSING));
      var _ =
          lab.spawn(
              lab.router, "provider", "dnsmasq -d -C /dev/null -R -h -z -I lo -a " + REFUSING);
      var _ =
          lab.spawn(
              lab.laptop, "resolver", "dnsmasq -d -C /dev/null -R -h -z -a 127.0.0.2 -A /com/");
      await("the name server", () -> sh(lab.router, "ss -lun").contains(REFUSING + ":53"));
      await("the local resolver", () -> sh(lab.laptop, "ss -lun").contains("127.0.0.2:53"));
      var _ = lab.startProxy(PROXY, 99);
      Files.writeString(directory.resolve("etc/hosts"), PROXY + " proxy.test\n");
      // The host's queries are redirected to the silent server, or never reach it.
      for (var each : Map.of("192.0.2.1", " --dns " + REFUSING, "127.0.0.2", "").entrySet()) {
        useNameServers(each.getKey());
        VexorProcess tunnel =
            lab.startTunnel(
                "ip --metrics 9100 --route 203.0.113.0/24 --dns " + SILENT + each.getValue());
        tunnel.await(
            () -> output(tunnel).contains("no response through the tunnel from " + SILENT));
        assertFalse(isReady(lab));
        assertEquals(0, tunnel.terminate());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ip route add unreachable " + DNS,
        "for net in 198.51.100.0/24 203.0.113.0/24; do ip route add $net via 192.0.2.1; done; ip route del default; ip -6 route flush default"
      })
  void aTransparentTunnelNeedsOnlyOneRouteForItsProbes(String routes) throws Exception {
    try (var lab = new NetworkLab(directory)) {
      var _ = lab.startProxy(PROXY, 99);
      sh(lab.laptop, routes);
      Files.writeString(directory.resolve("etc/hosts"), PROXY + " proxy.test\n");
      useNameServers("192.0.2.1");
      var _ =
          lab.startTunnel("transparent --metrics 9100 --route 203.0.113.0/24 --dns " + DNS)
              .awaitErr(line -> line.contains("/metrics"));
      await("readiness", () -> isReady(lab));
    }
  }

  private void useNameServers(String... addresses) throws IOException {
    Files.writeString(
        directory.resolve("etc/resolv.conf"),
        "nameserver " + String.join("\nnameserver ", addresses) + "\n");
  }

  private static String output(VexorProcess process) {
    return process.out() + " " + process.err();
  }

  private static boolean isReady(NetworkLab lab) {
    return runOn(
            lab.laptop,
            () -> {
              var connection =
                  (HttpURLConnection)
                      URI.create("http://127.0.0.1:9100/readyz")
                          .toURL()
                          .openConnection(Proxy.NO_PROXY);
              connection.setConnectTimeout(60_000);
              connection.setReadTimeout(60_000);
              try {
                return connection.getResponseCode() == 200;
              } finally {
                connection.disconnect();
              }
            })
        .join();
  }
}
