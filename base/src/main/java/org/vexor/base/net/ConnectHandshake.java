package org.vexor.base.net;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The client side of an HTTP/1.1 CONNECT exchange (RFC 9110 §9.3.6), without I/O. Not thread-safe.
public final class ConnectHandshake {
  private static final int MAX_RESPONSE_BYTES = 16_384;
  private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] (\\d{3})\\b");

  private final HttpProxy proxy;
  private final Target target;
  private final StringBuilder head = new StringBuilder();
  private int received;

  public ConnectHandshake(HttpProxy proxy, Target target) {
    this.proxy = proxy;
    this.target = target;
  }

  public byte[] request() {
    String authorization =
        proxy.authorization().map(value -> "Proxy-Authorization: " + value + "\r\n").orElse("");
    return "CONNECT %1$s HTTP/1.1\r\nHost: %1$s\r\n%2$s\r\n"
        .formatted(target.authority(), authorization)
        .getBytes(StandardCharsets.UTF_8);
  }

  /// Consumes the next byte of the response.
  ///
  /// @return whether the tunnel is established; all later bytes come from the target
  /// @throws IOException if the proxy refuses the tunnel, or its response is invalid
  public boolean accept(byte next) throws IOException {
    if (++received > MAX_RESPONSE_BYTES) {
      throw proxy.failure("the response to CONNECT exceeds " + MAX_RESPONSE_BYTES + " bytes");
    }
    if (next == '\r') {
      return false;
    }
    if (next != '\n' || head.isEmpty() || head.charAt(head.length() - 1) != '\n') {
      head.append((char) Byte.toUnsignedInt(next));
      return false;
    }
    Matcher line = STATUS_LINE.matcher(head);
    if (!line.lookingAt()) {
      throw proxy.failure("the response to CONNECT is not HTTP/1.1");
    }
    int status = Integer.parseInt(line.group(1));
    head.setLength(0);
    return switch (status / 100) {
      case 1 -> false; // an interim response
      case 2 -> true;
      default ->
          throw status == Connector.PROXY_AUTHENTICATION_REQUIRED
              ? proxy.failure(Connector.PROXY_AUTHENTICATION_FAILED)
              : proxy.refusal(target, status);
    };
  }
}
