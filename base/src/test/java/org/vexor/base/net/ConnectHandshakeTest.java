package org.vexor.base.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ConnectHandshakeTest {
  private static ConnectHandshake handshake() {
    return new ConnectHandshake(
        HttpProxy.parse("me:p%40ss@office:3128"), new Target("[::2]", 443, Target.Kind.STREAM));
  }

  /// The bytes after the response, or `incomplete`.
  private static String remainder(String response) throws IOException {
    ConnectHandshake handshake = handshake();
    for (int i = 0; i < response.length(); i++) {
      if (handshake.accept((byte) response.charAt(i))) {
        return response.substring(i + 1);
      }
    }
    return "incomplete";
  }

  private static String failure(String response) {
    return String.valueOf(assertThrows(IOException.class, () -> remainder(response)).getMessage());
  }

  @Test
  void sendsTheAuthorityAndCredentials() {
    assertEquals(
        """
        CONNECT [::2]:443 HTTP/1.1\r
        Host: [::2]:443\r
        Proxy-Authorization: Basic bWU6cEBzcw==\r
        \r
        """,
        new String(handshake().request(), ISO_8859_1));
  }

  @Test
  void leavesTheBytesOfTheTarget() throws IOException {
    assertEquals("INFO", remainder("HTTP/1.1 200 OK\r\nVia: a\r\n\r\nINFO"));
    assertEquals("\r\n", remainder("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.0 204\n\n\r\n"));
    assertEquals("incomplete", remainder("HTTP/1.1 200 OK\r\n"));
  }

  @Test
  void reportsRefusalsWithoutCredentials() {
    assertEquals(
        "HTTP proxy office:3128: proxy authentication failed (HTTP 407)",
        failure("HTTP/1.1 407 No\r\n\r\n"));
    assertEquals(
        "HTTP proxy office:3128: CONNECT [::2]:443 failed with HTTP 403",
        failure("HTTP/1.1 403 No\r\n\r\n"));
    assertTrue(failure("SSH-2.0\r\n\r\n").endsWith("is not HTTP/1.1"));
    assertTrue(failure("HTTP/1.1 100\r\n\r\n".repeat(2_000)).endsWith("exceeds 16384 bytes"));
  }

  @Test
  void acceptsAMutatedResponseOnlyWithASuccessStatus() {
    var random = new Random(1);
    for (int i = 0; i < 5_000; i++) {
      char[] response = "HTTP/1.1 403 No\r\nVia: a\r\n\r\n".toCharArray();
      response[random.nextInt(response.length)] = (char) random.nextInt(256);
      String text = new String(response);
      try {
        assertTrue(remainder(text).equals("incomplete") || text.startsWith("HTTP/1.1 2"), text);
      } catch (IOException e) {
        assertTrue(String.valueOf(e.getMessage()).startsWith("HTTP proxy office:3128: "), text);
      }
    }
  }
}
