package org.vexor.masque.http;

import org.apiguardian.api.API;

/// The HTTP versions that carry tunnels, in order of preference.
@API(status = API.Status.STABLE)
public enum HttpVersion {
  HTTP_3("HTTP/3", "h3"),
  HTTP_2("HTTP/2", "h2"),
  HTTP_1_1("HTTP/1.1", "http/1.1");

  private final String label;
  private final String alpn;

  HttpVersion(String label, String alpn) {
    this.label = label;
    this.alpn = alpn;
  }

  /// Returns the name to show to users, such as `HTTP/3`.
  public String label() {
    return label;
  }

  /// The ALPN protocol ID.
  public String alpn() {
    return alpn;
  }
}
