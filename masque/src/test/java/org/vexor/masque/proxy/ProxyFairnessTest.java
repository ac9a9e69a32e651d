package org.vexor.masque.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.bind.BoundRequest;
import org.vexor.masque.bind.proxy.BindAddress;
import org.vexor.masque.bind.proxy.BindService;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RecordedTunnel;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.request.ProxySettings;
import org.vexor.masque.proxy.request.RefusalReason;
import org.vexor.masque.proxy.resolve.HostResolver;
import org.vexor.masque.proxy.resolve.Resolution;
import org.vexor.masque.proxy.tunnel.AccessLog;
import org.vexor.masque.uri.UdpTarget;

/// Tests that one client cannot use up what the clients of a proxy share.
@EnabledOnOs(OS.LINUX)
final class ProxyFairnessTest {
  private static final int CONNECTIONS = 16;
  private static final ProxyLimits DEFAULT = ProxyLimits.DEFAULT;
  private static final ProxySettings SETTINGS =
      ProxyLab.settings(
          AccessList.parse(List.of("bearer alice alice-token", "bearer bob bob-token"), false),
          new ProxyLimits(
              DEFAULT.tunnels(),
              DEFAULT.tunnelsPerClient(),
              DEFAULT.streamsPerConnection(),
              DEFAULT.connections(),
              CONNECTIONS,
              0,
              0,
              0,
              DEFAULT.earlyDatagrams(),
              DEFAULT.maxConcurrentDnsLookups(),
              DEFAULT.dnsTimeout(),
              DEFAULT.connectTimeout(),
              DEFAULT.livenessTimeout(),
              DEFAULT.idleTimeout()),
          ProxyLab.LOOPBACK);

  private final ProxyLab lab = new ProxyLab();
  private final List<Object> resolvingClients = new CopyOnWriteArrayList<>();
  private final HostResolver resolver =
      new HostResolver() {
        @Override
        public CompletionStage<Resolution> resolve(String host) {
          return CompletableFuture.completedFuture(new Resolution.NotFound("NXDOMAIN"));
        }

        @Override
        public CompletionStage<Resolution> resolve(String host, Object client) {
          resolvingClients.add(client);
          return resolve(host);
        }
      };

  @AfterEach
  void closeLab() {
    lab.close();
  }

  private static FieldLines token(String name) {
    return FieldLines.EMPTY.with("proxy-authorization", "Bearer " + name + "-token");
  }

  private static int status(RecordedTunnel tunnel) throws Exception {
    return MasqueLab.await(tunnel.head).status();
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP_2", "HTTP_3"})
  void leakedConnectionsWithARevokedTokenGiveWay(HttpVersion version) throws Exception {
    MasqueProxy proxy = lab.start(SETTINGS, resolver);
    UdpTarget target = lab.startEcho();
    // Like a browser, this client sends its credentials only after a challenge.
    ProxyLab.ClientConnection browser = lab.client(version, proxy);
    assertEquals(407, status(browser.connectUdp(target)));
    assertEquals(200, status(browser.connectUdp(target, token("alice"))));

    for (int i = 0; i < 2 * CONNECTIONS; i++) {
      assertEquals(407, status(lab.client(version, proxy).connectUdp(target, token("revoked"))));
      MasqueLab.await(
          "the oldest rejected connection to close",
          () ->
              proxy.connections() + proxy.streams().orElseThrow().connections()
                  <= 1 + CONNECTIONS / 4);
    }

    assertEquals(200, status(lab.client(version, proxy).connectUdp(target, token("bob"))));
    assertEquals(200, status(browser.connectUdp(target, token("alice"))));
  }

  @Test
  void lookupsAreChargedToTheAuthenticatedName() throws Exception {
    ProxyLab.ClientConnection client =
        lab.client(HttpVersion.HTTP_2, lab.start(SETTINGS, resolver));
    for (String name : List.of("alice", "bob")) {
      assertEquals(502, status(client.connectUdp(UdpTarget.of("none.test:53"), token(name))));
    }
    assertEquals(List.of("user alice", "user bob"), resolvingClients);
  }

  @Test
  void oneClientCannotBindTheWholePortRange() throws Exception {
    var range = new BindService(List.of(BindAddress.parse("127.0.0.1")), 21_800, 21_820);
    try (MasqueProxy proxy =
        MasqueProxy.start(
            MasqueLab.proxyOptions("lab", MasqueLab.serverTls()),
            SETTINGS,
            resolver,
            AccessLog.NONE,
            Optional.empty(),
            Optional.of(range))) {
      ProxyLab.ClientConnection client = lab.client(HttpVersion.HTTP_3, proxy);
      for (int i = 0; i < 20; i++) {
        assertEquals(i < 15 ? 200 : 503, bind(client, "alice"));
      }
      assertEquals(5, proxy.counters().refused(RefusalReason.TOO_MANY_TUNNELS_OF_CLIENT));
      assertEquals(200, bind(client, "bob"));
    }
  }

  private static int bind(ProxyLab.ClientConnection client, String name) throws Exception {
    var tunnel = new RecordedTunnel();
    client.send(BoundRequest.head(ProxyLab.TEMPLATE, token(name)), tunnel);
    return status(tunnel);
  }
}
