package org.vexor.masque.proxy;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.resolve.Resolution;

/// Tests the proxy with raw HTTP/1.1 requests that Vexor's own client never sends.
@EnabledOnOs(OS.LINUX)
final class ProxyRawRequestTest {
  private static final String UPGRADE_FIELDS = "Connection: Upgrade\r\nUpgrade: connect-udp\r\n";

  private final ProxyLab lab = new ProxyLab();
  private final MasqueProxy proxy =
      lab.start(
          ProxyLab.settings(AccessList.allowAll(), ProxyLimits.DEFAULT, ProxyLab.LOOPBACK),
          _ -> CompletableFuture.completedFuture(new Resolution.TimedOut()));

  @AfterEach
  void closeLab() {
    lab.close();
  }

  /// Sends a request and reads until the header section ends or the connection closes.
  private String response(String request) throws Exception {
    return response(HttpVersion.HTTP_1_1, request);
  }

  private String response(HttpVersion alpnVersion, String request) throws Exception {
    return RawResponse.fetch(request, lab, proxy, alpnVersion, "\r\n\r\n").text();
  }

  private void assertResponse(String expectedPrefix, String request) throws Exception {
    String response = response(request);
    assertTrue(response.startsWith(expectedPrefix), request + "\n-> " + response);
  }

  private static String udpRequestLine(String host, String port) {
    return "GET /.well-known/masque/udp/" + host + "/" + port + "/ HTTP/1.1\r\n";
  }

  @Test
  void acceptsWellFormedUpgrades() throws Exception {
    String port = Integer.toString(lab.startEcho().port());
    String switchingProtocols = "HTTP/1.1 101 ";
    assertResponse(
        switchingProtocols,
        udpRequestLine("127.0.0.1", port) + "Host: a\r\n" + UPGRADE_FIELDS + "\r\n");
    assertResponse(
        switchingProtocols,
        udpRequestLine("127.0.0.1", port).replace("GET /", "GET https://a/")
            + "Host: a\r\n"
            + UPGRADE_FIELDS
            + "\r\n");
    assertResponse(
        switchingProtocols,
        udpRequestLine("127%2E0.0.1", port)
            + "Host: a\r\nconnection: keep-alive, UPGRADE\r\nupgrade: connect-udp\r\n\r\n");
  }

  @Test
  void upgradeIsACaseInsensitiveList() throws Exception {
    String request =
        udpRequestLine("127.0.0.1", Integer.toString(lab.startEcho().port())) + "Host: a\r\n";
    for (String upgradeValue :
        new String[] {"Connect-UDP", "websocket, connect-udp", "h2c\r\nUpgrade: CONNECT-UDP"}) {
      assertResponse(
          "HTTP/1.1 101 ",
          request + "Connection: Upgrade\r\nUpgrade: " + upgradeValue + "\r\n\r\n");
    }
  }

  @Test
  void acceptsConnectAsOlderLibrariesSendIt() throws Exception {
    try (var target = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String connectRequest = "CONNECT 127.0.0.1:" + target.getLocalPort();
      assertResponse("HTTP/1.1 200 ", connectRequest + " HTTP/1.0\r\n\r\n");
      assertResponse(
          "HTTP/1.1 200 ", connectRequest + " HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\n\r\n");
      assertResponse(
          "HTTP/1.1 400 ", connectRequest + " HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\nabc");
      assertResponse("HTTP/1.1 400 ", connectRequest + " HTTP/1.1\r\n\r\n");
    }
  }

  /// Go programs that use `HTTPS_PROXY` negotiate HTTP/2 with ALPN, but then send an HTTP/1.1
  /// request.
  @Test
  void servesHttp11AfterNegotiatingHttp2() throws Exception {
    try (var target = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String connectRequest =
          "CONNECT 127.0.0.1:" + target.getLocalPort() + " HTTP/1.1\r\nHost: a\r\n\r\n";
      String response = response(HttpVersion.HTTP_2, connectRequest);
      assertTrue(response.startsWith("HTTP/1.1 200 "), response);
    }
  }

  @Test
  void malformedRequestsAreRefused() throws Exception {
    String requestLine = udpRequestLine("127.0.0.1", "53");
    String badRequest = "HTTP/1.1 400 ";
    assertResponse(badRequest, requestLine + UPGRADE_FIELDS + "\r\n");
    assertResponse(badRequest, requestLine + "Host: a\r\nHost: b\r\n" + UPGRADE_FIELDS + "\r\n");
    assertResponse(
        badRequest, requestLine + "Host: a\r\nContent-Length: 3\r\n" + UPGRADE_FIELDS + "\r\nabc");
    assertResponse(
        badRequest,
        requestLine
            + "Host: a\r\nTransfer-Encoding: chunked\r\n"
            + UPGRADE_FIELDS
            + "\r\n0\r\n\r\n");
    assertResponse(
        badRequest,
        requestLine.replace("1.1\r", "1.0\r") + "Host: a\r\n" + UPGRADE_FIELDS + "\r\n");
    assertResponse(badRequest, "\0\1\2\r\n\r\n");
    assertResponse("HTTP/1.1 414 ", "GET /" + "a".repeat(20_000) + " HTTP/1.1\r\n\r\n");
    for (String port : new String[] {"0", "65536", "abc", "", "+53", "053", "5 3"}) {
      assertResponse(
          badRequest, udpRequestLine("127.0.0.1", port) + "Host: a\r\n" + UPGRADE_FIELDS + "\r\n");
    }
    for (String host :
        new String[] {
          "",
          "0177.0.0.1",
          "127.1",
          "2130706433",
          "0x7f.0.0.1",
          "127%252e0.0.1",
          "a%0d%0ab",
          "a%00b",
          "fe80%3A%3A1%25lo",
          "%5B%3A%3A1%5D",
          "a..b",
          "-a",
          "127.0.0.1%2F"
        }) {
      assertResponse(
          badRequest, udpRequestLine(host, "53") + "Host: a\r\n" + UPGRADE_FIELDS + "\r\n");
    }
    for (String target : new String[] {"host", "host:0", "host:65536", ":53", "[::1]", "::1:53"}) {
      assertResponse(badRequest, "CONNECT " + target + " HTTP/1.1\r\nHost: a\r\n\r\n");
    }
  }

  @Test
  void rejectsOtherMethodsAndProtocols() throws Exception {
    String requestLine = udpRequestLine("127.0.0.1", "53");
    assertResponse("HTTP/1.1 405 ", requestLine + "Host: a\r\n\r\n");
    assertResponse(
        "HTTP/1.1 405 ",
        requestLine.replace("GET", "POST") + "Host: a\r\n" + UPGRADE_FIELDS + "\r\n");
    assertResponse(
        "HTTP/1.1 501 ",
        requestLine + "Host: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n");
  }

  @Test
  void rejectsDataSentBeforeTheResponse() throws Exception {
    String request =
        udpRequestLine("127.0.0.1", Integer.toString(lab.startEcho().port()))
            + "Host: a\r\n"
            + UPGRADE_FIELDS
            + "\r\n";
    String response = response(request + "GET /smuggled HTTP/1.1\r\nHost: a\r\n\r\n");
    assertTrue(!response.contains(" 101 "), response);
  }
}
