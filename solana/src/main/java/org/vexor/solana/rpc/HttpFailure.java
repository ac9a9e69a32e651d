package org.vexor.solana.rpc;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import org.vexor.base.host.Ipv6Support;

/// Describes the failures of an [HttpClient], which leaves the message of most of them empty.
final class HttpFailure {
  private HttpFailure() {}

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
