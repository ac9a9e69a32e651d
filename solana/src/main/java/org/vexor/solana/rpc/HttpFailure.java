package org.vexor.solana.rpc;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpHeaders;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.base.host.Ipv6Support;

/// Describes the failures of an [HttpClient], which leaves the message of most of them empty.
final class HttpFailure {
  private static final Pattern DETAILS = Pattern.compile("; *details=\"([^\"]+)\"");

  private HttpFailure() {}

  /// Returns why a proxy has generated a response instead of the server (RFC 9209 §2.1.5).
  static Optional<String> proxyDetails(HttpHeaders headers) {
    return headers
        .firstValue("Proxy-Status")
        .map(DETAILS::matcher)
        .filter(Matcher::find)
        .map(details -> details.group(1));
  }

  static String reason(IOException e, HttpClient http, Duration timeout) {
    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
      if (cause instanceof UnresolvedAddressException) {
        return "no such host";
      }
    }
    return switch (e) {
      case HttpConnectTimeoutException _ ->
          "connect timeout after " + http.connectTimeout().orElse(timeout).toSeconds() + " s";
      case HttpTimeoutException _ -> "response timeout after " + timeout.toSeconds() + " s";
      case ConnectException _ when e.getMessage() == null ->
          Ipv6Support.explain(e).orElse("connection refused");
      default ->
          e.getMessage() == null
              ? "the connection failed: " + e.getClass().getSimpleName()
              : e.getMessage();
    };
  }
}
