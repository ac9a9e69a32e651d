package org.vexor.masque.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.field.ProxyStatus;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RecordedTunnel;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.policy.Rule;
import org.vexor.masque.proxy.request.RefusalReason;
import org.vexor.masque.proxy.resolve.HostResolver;
import org.vexor.masque.proxy.resolve.Resolution;
import org.vexor.masque.uri.UdpTarget;

/// Tests the requests that the proxy refuses, with the status and the Proxy-Status error of each.
@EnabledOnOs(OS.LINUX)
final class ProxyRefusalTest {
  private final ProxyLab lab = new ProxyLab();

  @AfterEach
  void closeLab() {
    lab.close();
  }

  private static HostResolver fixedResolver(Resolution resolution) {
    return _ -> CompletableFuture.completedFuture(resolution);
  }

  private static Resolution addresses(String... literals) {
    var parsed = new ArrayList<InetAddress>();
    for (String each : literals) {
      parsed.add(InetAddress.ofLiteral(each));
    }
    return new Resolution.Addresses(parsed);
  }

  private MasqueProxy startProxy(HostResolver resolver) {
    return lab.start(
        ProxyLab.settings(AccessList.allowAll(), ProxyLimits.DEFAULT, ProxyLab.LOOPBACK), resolver);
  }

  private static void assertRefused(RecordedTunnel tunnel, int status, String error)
      throws Exception {
    ResponseHead head = MasqueLab.await(tunnel.head);
    assertEquals(status, head.status());
    ProxyStatus proxyStatus = head.proxyStatus().getFirst();
    assertEquals(error, proxyStatus.error().orElseThrow());
    assertEquals("lab", proxyStatus.proxy());
  }

  /// The test's resolver maps a name such as `10x0x0x1.test` to the address 10.0.0.1.
  @Test
  void prohibitsSpecialAddressesAsLiteralsAndAsHostNames() throws Exception {
    MasqueProxy proxy =
        lab.start(
            ProxyLab.settings(AccessList.allowAll(), ProxyLimits.DEFAULT),
            host ->
                CompletableFuture.completedFuture(
                    addresses(host.replace(".test", "").replace('x', '.'))));
    ProxyLab.ClientConnection client = lab.client(HttpVersion.HTTP_3, proxy);
    List<String> denied =
        List.of(
            "0.0.0.0",
            "10.0.0.1",
            "100.64.0.1",
            "127.0.0.1",
            "169.254.169.254",
            "172.16.0.1",
            "192.0.0.1",
            "192.0.2.1",
            "192.168.0.1",
            "198.18.0.1",
            "198.51.100.1",
            "203.0.113.1",
            "224.0.0.1",
            "240.0.0.1",
            "255.255.255.255");
    for (String each : denied) {
      assertRefused(
          client.connectUdp(UdpTarget.of(each + ":53")), 403, "destination_ip_prohibited");
      assertRefused(
          client.connectUdp(UdpTarget.of("[::ffff:" + each + "]:53")),
          403,
          "destination_ip_prohibited");
      assertRefused(
          client.connectUdp(UdpTarget.of(each.replace('.', 'x') + ".test:53")),
          403,
          "destination_ip_prohibited");
    }
    for (String each :
        List.of("::1", "::", "fe80::1", "fc00::1", "ff02::1", "2001:db8::1", "2002:7f00:1::")) {
      assertRefused(
          client.connectUdp(UdpTarget.of("[" + each + "]:53")), 403, "destination_ip_prohibited");
    }
    // Each IPv4 address was requested in three forms, and there are seven IPv6 addresses.
    assertEquals(3L * denied.size() + 7, proxy.counters().refused(RefusalReason.PROHIBITED));
    assertEquals(0, proxy.sockets().openSockets());
  }

  @Test
  void resolvesOnceAndConnectsToTheCheckedAddress() throws Exception {
    UdpTarget echo = lab.startEcho();
    var lookups = new AtomicInteger();
    MasqueProxy proxy =
        startProxy(
            _ ->
                CompletableFuture.completedFuture(
                    lookups.getAndIncrement() == 0
                        ? addresses("127.0.0.1")
                        : addresses("10.0.0.1")));
    ProxyLab.ClientConnection client = lab.client(HttpVersion.HTTP_3, proxy);
    UdpTarget rebindingTarget = UdpTarget.of("changing.test:" + echo.port());
    client.connectUdp(rebindingTarget).assertEchoes(5);
    assertEquals(1, lookups.get());
    assertRefused(client.connectUdp(rebindingTarget), 403, "destination_ip_prohibited");
  }

  @Test
  void usesTheAllowedAddressAmongDeniedOnes() throws Exception {
    UdpTarget echo = lab.startEcho();
    MasqueProxy proxy = startProxy(fixedResolver(addresses("10.0.0.1", "127.0.0.1", "::1")));
    lab.client(HttpVersion.HTTP_3, proxy)
        .connectUdp(UdpTarget.of("mixed.test:" + echo.port()))
        .assertEchoes(5);
  }

  @Test
  void reportsDnsFailures() throws Exception {
    record Case(Resolution resolution, int status, String error) {}
    var cases =
        List.of(
            new Case(new Resolution.NotFound("NXDOMAIN"), 502, "dns_error"),
            new Case(new Resolution.Failed("x"), 502, "dns_error"),
            new Case(new Resolution.TimedOut(), 504, "dns_timeout"),
            new Case(new Resolution.Busy(), 503, "connection_limit_reached"));
    var nextCaseIndex = new AtomicInteger();
    MasqueProxy proxy =
        startProxy(
            _ ->
                CompletableFuture.completedFuture(
                    cases.get(nextCaseIndex.getAndIncrement()).resolution()));
    ProxyLab.ClientConnection client = lab.client(HttpVersion.HTTP_3, proxy);
    for (Case each : cases) {
      RecordedTunnel tunnel = client.connectUdp(UdpTarget.of("name.test:53"));
      assertRefused(tunnel, each.status(), each.error());
      Optional<String> rcode = tunnel.head.join().proxyStatus().getFirst().rcode();
      assertEquals(each.resolution() instanceof Resolution.NotFound, rcode.isPresent());
    }
    assertEquals(0, proxy.admission().quotas().tunnels());
  }

  @ParameterizedTest
  @EnumSource
  void requiresAuthentication(HttpVersion version) throws Exception {
    MasqueProxy proxy =
        lab.start(
            ProxyLab.settings(
                AccessList.parse(List.of("bearer alice s3cr3t"), false),
                ProxyLimits.DEFAULT,
                ProxyLab.LOOPBACK),
            fixedResolver(new Resolution.TimedOut()));
    UdpTarget target = lab.startEcho();
    RecordedTunnel withoutCredentials = lab.client(version, proxy).connectUdp(target);
    assertRefused(withoutCredentials, 407, "http_request_denied");
    assertEquals(2, withoutCredentials.head.join().fields().values("proxy-authenticate").size());
    assertRefused(
        lab.client(version, proxy)
            .connectUdp(target, FieldLines.EMPTY.with("proxy-authorization", "Bearer wrong")),
        407,
        "http_request_denied");
    lab.client(version, proxy)
        .connectUdp(target, FieldLines.EMPTY.with("proxy-authorization", "Bearer s3cr3t"))
        .assertEchoes(5);
    assertEquals(1, proxy.counters().refused(RefusalReason.CREDENTIALS_MISSING));
    assertEquals(1, proxy.counters().refused(RefusalReason.CREDENTIALS_WRONG));
  }

  @Test
  void enforcesTheTunnelLimit() throws Exception {
    MasqueProxy proxy =
        lab.start(
            ProxyLab.settings(
                AccessList.allowAll(), ProxyLimits.DEFAULT.withTunnels(2, 2), ProxyLab.LOOPBACK),
            fixedResolver(new Resolution.TimedOut()));
    UdpTarget target = lab.startEcho();
    ProxyLab.ClientConnection client = lab.client(HttpVersion.HTTP_3, proxy);
    client.connectUdp(target).assertEchoes(1);
    RecordedTunnel second = client.connectUdp(target);
    second.assertEchoes(1);
    assertRefused(client.connectUdp(target), 503, "connection_limit_reached");
    second.flow.join().stream().eventLoop().execute(second.flow.join()::close);
    MasqueLab.await(
        "the closed tunnel's quota to be released",
        () -> proxy.admission().quotas().tunnels() == 1);
    client.connectUdp(target).assertEchoes(1);
  }

  @Test
  void reloadKeepsPermittedTunnels() throws Exception {
    MasqueProxy proxy = startProxy(fixedResolver(new Resolution.TimedOut()));
    UdpTarget target = lab.startEcho();
    ProxyLab.ClientConnection client = lab.client(HttpVersion.HTTP_3, proxy);
    RecordedTunnel tunnel = client.connectUdp(target);
    tunnel.assertEchoes(1);
    proxy.settings(
        ProxyLab.settings(
            AccessList.allowAll(), ProxyLimits.DEFAULT, Rule.parse(target.toString())));
    assertRefused(client.connectUdp(lab.startEcho()), 403, "destination_ip_prohibited");
    tunnel.assertEchoes(2);
  }

  @Test
  void drainingRefusesNewTunnelsAndKeepsOpenOnes() throws Exception {
    MasqueProxy proxy = startProxy(fixedResolver(new Resolution.TimedOut()));
    UdpTarget target = lab.startEcho();
    RecordedTunnel tunnel = lab.client(HttpVersion.HTTP_3, proxy).connectUdp(target);
    tunnel.assertEchoes(1);
    assertTrue(!proxy.drain(Duration.ofMillis(1)), "drain must time out while a tunnel is open");
    tunnel.assertEchoes(2);
    assertRefused(
        lab.client(HttpVersion.HTTP_2, proxy).connectUdp(target), 503, "destination_unavailable");
    tunnel.flow.join().stream().eventLoop().execute(tunnel.flow.join()::close);
    assertTrue(proxy.drain(Duration.ofSeconds(10)));
  }

  @Test
  void rejectsLoopsAndUnsupportedRequests() throws Exception {
    MasqueProxy proxy = startProxy(fixedResolver(new Resolution.TimedOut()));
    ProxyLab.ClientConnection client = lab.client(HttpVersion.HTTP_3, proxy);
    UdpTarget proxyItself =
        UdpTarget.of(proxy.localAddress().getAddress(), proxy.localAddress().getPort());
    assertRefused(client.connectUdp(proxyItself), 508, "proxy_loop_detected");
    assertRefused(
        client.connectUdp(lab.startEcho(), FieldLines.EMPTY.with("via", "1.1 other, 3 lab (x)")),
        508,
        "proxy_loop_detected");
    var getRequest = new RecordedTunnel();
    client.send(
        new RequestHead("GET", Optional.empty(), "https", "localhost", "/", FieldLines.EMPTY),
        getRequest);
    assertRefused(getRequest, 405, "http_request_error");
    var unknownProtocol = new RecordedTunnel();
    client.send(
        new RequestHead(
            "CONNECT", Optional.of("connect-foo"), "https", "localhost", "/", FieldLines.EMPTY),
        unknownProtocol);
    assertRefused(unknownProtocol, 501, "http_request_error");
    var wrongPath = new RecordedTunnel();
    client.send(RequestHead.connectUdp("localhost", "/elsewhere", FieldLines.EMPTY), wrongPath);
    assertRefused(wrongPath, 400, "http_request_error");
    var tcpWithoutPort = new RecordedTunnel();
    client.send(RequestHead.connectTcp("host", FieldLines.EMPTY), tcpWithoutPort);
    assertRefused(tcpWithoutPort, 400, "http_request_error");
  }

  @Test
  void theSamePortOnAnotherHostIsNotALoop() throws Exception {
    MasqueProxy proxy =
        lab.start(
            new InetSocketAddress("0.0.0.0", 0),
            ProxyLab.settings(AccessList.allowAll(), ProxyLimits.DEFAULT, Rule.parse("0.0.0.0/0")),
            fixedResolver(new Resolution.TimedOut()));
    int port = proxy.localAddress().getPort();
    ProxyLab.ClientConnection client = lab.client(HttpVersion.HTTP_2, proxy);
    assertRefused(client.connectUdp(UdpTarget.of("127.0.0.2:" + port)), 508, "proxy_loop_detected");
    // The proxy only opens a socket; nothing is sent to this address.
    RecordedTunnel tunnelToOtherHost = client.connectUdp(UdpTarget.of("192.0.2.1:" + port));
    assertNotEquals(508, MasqueLab.await(tunnelToOtherHost.head).status());
  }
}
