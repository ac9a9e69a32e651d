package org.vexor.serve.http;

import static io.netty.handler.codec.http.HttpVersion.HTTP_1_0;
import static io.netty.handler.codec.http.HttpVersion.HTTP_1_1;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HttpCallTest {
  private static boolean isLocal(String peer, HttpVersion version, String... headers) {
    var request = new DefaultHttpRequest(version, HttpMethod.GET, "/events");
    for (int i = 0; i < headers.length; i += 2) {
      request.headers().add(headers[i], headers[i + 1]);
    }
    var address = new InetSocketAddress(InetAddress.ofLiteral(peer), 4000);
    return new HttpCall(request, new byte[0], address).isLocal();
  }

  @Test
  void aLocalRequestHasALoopbackPeerAndALoopbackHost() {
    for (String host : List.of("localhost", "localhost:8080", "127.0.0.1:8080", "[::1]:8080")) {
      assertTrue(isLocal("127.0.0.1", HTTP_1_1, "Host", host), host);
      assertTrue(isLocal("::1", HTTP_1_1, "Host", host), host);
      assertFalse(isLocal("192.0.2.7", HTTP_1_1, "Host", host), host);
    }
    for (String host : List.of("", "node.example", "localhost.example", "127.0.0.1.example:80")) {
      assertFalse(isLocal("127.0.0.1", HTTP_1_1, "Host", host), host);
    }
    assertFalse(isLocal("127.0.0.1", HTTP_1_1));
  }

  @Test
  void aRequestThroughAReverseProxyIsNotLocal() {
    for (String name : List.of("Forwarded", "Via", "X-Forwarded-For", "x-real-ip")) {
      assertFalse(isLocal("127.0.0.1", HTTP_1_1, "Host", "127.0.0.1", name, "192.0.2.7"), name);
    }
    assertFalse(isLocal("127.0.0.1", HTTP_1_0, "Host", "127.0.0.1"));
  }
}
