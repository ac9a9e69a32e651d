package org.vexor.node.cli;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/// The response to an HTTP GET request.
public record HttpGet(int status, String body) {
  private static final int TIMEOUT_MS = 60_000;

  public static HttpGet of(String url) throws IOException {
    return of(url, _ -> {});
  }

  /// Sends a request after `setup` has configured the connection.
  public static HttpGet of(String url, Consumer<HttpURLConnection> setup) throws IOException {
    var connection = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
    try {
      connection.setConnectTimeout(TIMEOUT_MS);
      connection.setReadTimeout(TIMEOUT_MS);
      setup.accept(connection);
      int status = connection.getResponseCode();
      byte[] body = status == 200 ? connection.getInputStream().readAllBytes() : new byte[0];
      return new HttpGet(status, new String(body, StandardCharsets.UTF_8));
    } finally {
      connection.disconnect();
    }
  }
}
