package org.vexor.masque.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RecordedResponse;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.resolve.Resolution;
import org.vexor.masque.proxy.tunnel.TunnelRecord;

/// Tests the proxy as an HTTP forward proxy for `http://` URLs.
@EnabledOnOs(OS.LINUX)
final class ForwardProxyTest {
  private static final String END_OF_HEADERS = "\r\n\r\n";
  private static final String OK_STATUS_LINE = "HTTP/1.1 200 OK\r\n";

  private final ProxyLab lab = new ProxyLab();
  private final MasqueProxy proxy = start(AccessList.allowAll());

  private MasqueProxy start(AccessList access) {
    return lab.start(
        ProxyLab.settings(access, ProxyLimits.DEFAULT, ProxyLab.LOOPBACK),
        _ -> CompletableFuture.completedFuture(new Resolution.TimedOut()));
  }

  @AfterEach
  void closeLab() {
    lab.close();
  }

  private RawResponse response(String request) throws Exception {
    return response(proxy, request);
  }

  /// Sends a raw HTTP/1.1 request, and reads the response until the connection closes.
  private RawResponse response(MasqueProxy targetProxy, String request) throws Exception {
    return RawResponse.fetch(request, lab, targetProxy, HttpVersion.HTTP_1_1, "");
  }

  /// Asserts that the response starts with this text, and that its connection was closed cleanly.
  private static void assertStartsWith(String start, RawResponse response) {
    assertTrue(response.text().startsWith(start) && response.closedCleanly(), response::toString);
  }

  @Test
  void stripsHopByHopFields() throws Exception {
    try (var origin =
        new OriginServer(
            END_OF_HEADERS,
            OK_STATUS_LINE + "Keep-Alive: 5\r\nContent-Length: 4\r\nETag: x\r\n\r\npage")) {
      String url = "http://" + origin.authority();
      RawResponse response =
          response(
              "GET "
                  + url
                  + "/a?b=c HTTP/1.1\r\nHost: other\r\nProxy-Connection: keep-alive\r\n"
                  + "Proxy-Authorization: Basic x\r\nConnection: keep-alive, x-hop\r\nX-Hop: 1\r\n"
                  + "Accept: */*\r\n\r\nGET http://elsewhere/ HTTP/1.1\r\nHost: elsewhere\r\n\r\n");
      assertStartsWith(OK_STATUS_LINE, response);
      assertTrue(response.text().endsWith("\r\n\r\npage"), response::text);
      assertTrue(response.text().contains("\r\netag: x\r\n"), response::text);
      assertTrue(response.text().contains("\r\nvia: 1.1 lab-"), response::text);
      assertTrue(response.text().contains("\r\nconnection: close\r\n"), response::text);
      assertFalse(response.text().contains("keep-alive"), response::text);
      String request = origin.request();
      String expected =
          "GET /a?b=c HTTP/1.1\r\nHost: "
              + origin.authority()
              + "\r\nAccept: */*\r\nVia: 1.1 lab-[0-9a-f]+\r\nConnection: close\r\n\r\n";
      assertTrue(request.matches(expected.replace("*/*", "\\*/\\*").replace("?", "\\?")), request);
    }
    MasqueLab.await("an access log record", () -> !lab.accessLog.isEmpty());
    TunnelRecord record = lab.accessLog.remove();
    assertEquals("tcp", record.kind());
    assertEquals(200, record.status());
    assertEquals("finished", record.end());
    assertEquals(0, proxy.admission().quotas().tunnels());
  }

  @Test
  void relaysFixedLengthAndChunkedBodies() throws Exception {
    String chunks = "5\r\nhello\r\n1;x=y\r\n!\r\n0\r\n\r\n";
    String chunked = "Transfer-Encoding: chunked\r\n\r\n" + chunks;
    try (var origin = new OriginServer("!", "HTTP/1.1 404 No\r\nContent-Length: 2\r\n\r\nno")) {
      String postRequestPrefix = "POST http://" + origin.authority() + " HTTP/1.1\r\nHost: a\r\n";
      assertStartsWith(
          "HTTP/1.1 404 ", response(postRequestPrefix + "Content-Length: 6\r\n\r\nhello!"));
      String fixedLengthRequest = origin.request();
      assertTrue(
          fixedLengthRequest.startsWith("POST / HTTP/1.1\r\n")
              && fixedLengthRequest.endsWith(END_OF_HEADERS + "hello!"),
          fixedLengthRequest);
      assertTrue(response(postRequestPrefix + chunked).text().endsWith("no"));
      String chunkedRequest = origin.request();
      assertTrue(
          chunkedRequest.contains("\r\nTransfer-Encoding: chunked\r\n")
              && chunkedRequest.endsWith("5\r\nhello\r\n1\r\n!\r\n0\r\n\r\n"),
          chunkedRequest);
    }
    MasqueLab.await("two access log records", () -> lab.accessLog.size() == 2);
    assertEquals(404, lab.accessLog.remove().status());
    for (String framedBody : new String[] {"\r\nhello!", chunked}) {
      try (var origin = new OriginServer(END_OF_HEADERS, OK_STATUS_LINE + framedBody)) {
        // The minor version is appended below, to send both an HTTP/1.1 and an HTTP/1.0 request.
        String getRequestPrefix = "GET http://" + origin.authority() + "/ HTTP/1.";
        String response = response(getRequestPrefix + "1\r\nHost: a\r\n\r\n").text();
        assertTrue(response.contains("\r\ntransfer-encoding: chunked\r\n"), response);
        assertTrue(response.endsWith("\r\n0\r\n\r\n"), response);
        String http10Response = response(getRequestPrefix + "0\r\n\r\n").text();
        assertTrue(http10Response.endsWith("\r\n\r\nhello!"), http10Response);
      }
    }
  }

  /// The origin responds before it has read the request body, and closing with unread data makes
  /// its kernel reset the connection. The client must still receive the response.
  @Test
  void relaysAnEarlyErrorResponse() throws Exception {
    try (var origin = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual()
          .start(
              () -> {
                try (Socket connection = origin.accept()) {
                  int _ = connection.getInputStream().read();
                  String errorResponse = "HTTP/1.1 413 No\r\nContent-Length: 4\r\n\r\nless";
                  connection
                      .getOutputStream()
                      .write(errorResponse.getBytes(StandardCharsets.US_ASCII));
                } catch (IOException _) {
                  // Ignored: the assertions on the response below fail in this case.
                }
              });
      int length = 20_000_000;
      String postRequestPrefix =
          "POST http://127.0.0.1:%d/ HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n"
              .formatted(origin.getLocalPort(), length);
      RawResponse response = response(postRequestPrefix + "x".repeat(length));
      assertStartsWith("HTTP/1.1 413 ", response);
      assertTrue(response.text().endsWith("less"), response::text);
    }
  }

  @Test
  void relaysBodilessAndInterimResponses() throws Exception {
    try (var origin =
        new OriginServer(END_OF_HEADERS, OK_STATUS_LINE + "Content-Length: 1000\r\n\r\n")) {
      RawResponse head =
          response("HEAD http://" + origin.authority() + "/ HTTP/1.1\r\nHost: a\r\n\r\n");
      assertStartsWith(OK_STATUS_LINE, head);
      assertTrue(
          head.text().contains("content-length: 1000") && head.text().endsWith(END_OF_HEADERS));
    }
    String interim = "HTTP/1.1 100 Continue\r\n\r\n";
    try (var origin =
        new OriginServer(END_OF_HEADERS, interim + "HTTP/1.1 304 Not Modified\r\n\r\n")) {
      RawResponse response =
          response(
              "PUT http://"
                  + origin.authority()
                  + "/ HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 0\r\n\r\n");
      assertStartsWith(interim + "HTTP/1.1 304 ", response);
      assertFalse(response.text().contains("transfer-encoding"), response::text);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"Content-Length: 9\r\n\r\nhalf", "Transfer-Encoding: chunked\r\n\r\n9\r\nhalf"})
  void propagatesTruncation(String truncatedBody) throws Exception {
    try (var origin = new OriginServer(END_OF_HEADERS, OK_STATUS_LINE + truncatedBody)) {
      RawResponse response =
          response("GET http://" + origin.authority() + "/ HTTP/1.1\r\nHost: a\r\n\r\n");
      assertFalse(response.closedCleanly(), response::toString);
      assertFalse(response.text().endsWith("0\r\n\r\n"), response::toString);
    }
    try (var origin = new OriginServer(END_OF_HEADERS, "")) {
      assertStartsWith(
          "HTTP/1.1 502 ",
          response("GET http://" + origin.authority() + "/ HTTP/1.1\r\nHost: a\r\n\r\n"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
        "Transfer-Encoding: chunked\r\nContent-Length: 5\r\n\r\n0\r\n\r\n",
        "Content-Length: 1\r\nContent-Length: 2\r\n\r\nab",
        "Content-Length: 1\r\nContent-Length: 1\r\n\r\na",
        "Content-Length: 1, 1\r\n\r\na",
        "Content-Length: +1\r\n\r\na",
        "Content-Length: 0x1\r\n\r\na",
        "Content-Length: -1\r\n\r\na",
        "Content-Length : 1\r\n\r\na",
        "Transfer-Encoding: gzip\r\n\r\na",
        "Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n",
        "Transfer-Encoding: chunked, identity\r\n\r\n0\r\n\r\n",
        "Transfer-Encoding: xchunked\r\n\r\n0\r\n\r\n",
        "Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
        "Transfer-Encoding: chunked\r\n\r\nzz\r\n\r\n",
        "Transfer-Encoding: chunked\r\n\r\n-1\r\n\r\n",
        "Transfer-Encoding: chunked\r\n\r\n1\r\nabc\r\n0\r\n\r\n",
        "Transfer-Encoding: chunked\r\n\r\n1\na\n0\n\n",
      })
  void rejectsAmbiguousFraming(String framing) throws Exception {
    try (var origin = new OriginServer("\0", "")) {
      String postRequestPrefix = "POST http://" + origin.authority() + "/ HTTP/1.1\r\nHost: a\r\n";
      assertStartsWith("HTTP/1.1 400 ", response(postRequestPrefix + framing));
    }
  }

  @Test
  void appliesTheSameAdmissionAsTunnels() throws Exception {
    String requestSuffix = " HTTP/1.1\r\nHost: a\r\n\r\n";
    assertStartsWith("HTTP/1.1 403 ", response("GET http://10.0.0.1/" + requestSuffix));
    assertStartsWith(
        "HTTP/1.1 403 ", response("GET http://169.254.169.254/latest/" + requestSuffix));
    assertStartsWith("HTTP/1.1 504 ", response("GET http://silent.test/" + requestSuffix));
    assertStartsWith(
        "HTTP/1.1 508 ",
        response("GET http://127.0.0.1:" + proxy.localAddress().getPort() + "/" + requestSuffix));
    assertStartsWith(
        "HTTP/1.1 508 ",
        response("GET http://127.0.0.1/ HTTP/1.1\r\nHost: a\r\nVia: 1.1 lab\r\n\r\n"));
    assertStartsWith("HTTP/1.1 405 ", response("GET https://127.0.0.1/" + requestSuffix));
    assertStartsWith("HTTP/1.1 405 ", response("GET /" + requestSuffix));
    for (String url :
        new String[] {"http://", "http:///a", "http://a b/", "http://127.1/", "http://a:b/"}) {
      assertStartsWith("HTTP/1.1 400 ", response("GET " + url + requestSuffix));
    }
    MasqueProxy authenticatingProxy = start(AccessList.parse(List.of("basic me secret"), false));
    // The prefix "A" or "Proxy-A" completes the field name. The value is "me:secret" in Base64.
    String credentialsSuffix = "uthorization: Basic bWU6c2VjcmV0\r\n";
    String getRequestPrefix = "GET http://127.0.0.1/ HTTP/1.1\r\nHost: a\r\n";
    assertStartsWith("HTTP/1.1 407 ", response(authenticatingProxy, getRequestPrefix + "\r\n"));
    assertStartsWith(
        "HTTP/1.1 407 ",
        response(authenticatingProxy, getRequestPrefix + "A" + credentialsSuffix + "\r\n"));
    try (var origin =
        new OriginServer(END_OF_HEADERS, OK_STATUS_LINE + "Content-Length: 0\r\n\r\n")) {
      assertStartsWith(
          OK_STATUS_LINE,
          response(
              authenticatingProxy,
              "GET http://"
                  + origin.authority()
                  + "/ HTTP/1.1\r\nHost: a\r\nAuthorization: Basic x\r\nProxy-A"
                  + credentialsSuffix
                  + "\r\n"));
      String request = origin.request();
      assertTrue(request.contains("\r\nAuthorization: Basic x\r\n"), request);
      assertFalse(request.contains("Proxy-"), request);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP_2", "HTTP_3"})
  void forwardsOverHttp2AndHttp3(HttpVersion version) throws Exception {
    FieldLines fields = FieldLines.EMPTY.with("content-length", "0");
    try (var origin =
            new OriginServer(
                END_OF_HEADERS,
                OK_STATUS_LINE + "Transfer-Encoding: chunked\r\n\r\n4\r\npage\r\n0\r\n\r\n");
        ProxyLab.ClientConnection client = lab.client(version, proxy)) {
      var recorded = new RecordedResponse();
      client.send(
          new RequestHead("GET", Optional.empty(), "http", origin.authority(), "/a", fields),
          recorded);
      ResponseHead head = MasqueLab.await(recorded.head);
      assertEquals(200, head.status());
      assertFalse(head.fields().contains("transfer-encoding"));
      assertEquals("page", MasqueLab.await(recorded.body));
      assertTrue(origin.request().startsWith("GET /a HTTP/1.1\r\n"));
      var invalid = new RecordedResponse();
      client.send(
          new RequestHead("GET", Optional.empty(), "http", "127.0.0.1", "/a b", fields), invalid);
      assertEquals(400, MasqueLab.await(invalid.head).status());
    }
  }
}
