package org.vexor.serve.dashboard;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.vexor.base.Digests;
import org.vexor.serve.http.EventSource;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.http.ServerResponse;

/// Serves the dashboard's static files.
public final class PageSite {
  private static final String JAVASCRIPT_TYPE = "text/javascript; charset=utf-8";
  private static final String CSS_TYPE = "text/css; charset=utf-8";
  private static final String HTML_TYPE = "text/html; charset=utf-8";

  private static final Map<String, String> CONTENT_TYPE_BY_EXTENSION =
      Map.of(
          "html",
          HTML_TYPE,
          "css",
          CSS_TYPE,
          "js",
          JAVASCRIPT_TYPE,
          "txt",
          "text/plain; charset=utf-8");
  private static final List<String> FILES =
      List.of(
          "index.html",
          "figures.html",
          "page.css",
          "page.js",
          "dom.js",
          "live.js",
          "figures.js",
          "slots.js",
          "panels.js",
          "clients.js",
          "fleet.js",
          "gaps.js",
          "resources.js",
          "sources.js",
          "charts.js",
          "uplot.js",
          "uplot.css",
          "uplot-license.txt");

  /// The Content-Security-Policy of the dashboard. It forbids resources from other origins and
  /// inline scripts, because the page shows untrusted text.
  private static final String CSP =
      "default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; img-src data:;"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private static final List<String> STYLE_SHEETS = List.of("page.css", "uplot.css");

  private PageSite() {}

  /// Adds the dashboard at `/` and its event stream at `/events`.
  ///
  /// @param isAuthenticated whether `site` authenticates its requests; if not, only local requests
  ///   get the names and addresses of clients
  /// @throws IOException if a resource is missing from the jar
  public static HttpSite addRoutes(HttpSite site, EventSource feed, boolean isAuthenticated)
      throws IOException {
    for (String name : FILES) {
      String type =
          Objects.requireNonNull(
              CONTENT_TYPE_BY_EXTENSION.get(name.substring(name.indexOf('.') + 1)));
      ServerResponse response =
          name.equals("index.html") ? indexResponse() : response(type, read(name), CSP);
      site.get(urlPath(name), _ -> response);
    }
    return site.events("/events", isAuthenticated ? feed : new RedactingSource(feed));
  }

  /// Builds the response for `index.html` with its style sheets inlined, which saves the round
  /// trips that would delay the first paint. The Content-Security-Policy allows each inlined style
  /// sheet by its hash.
  private static ServerResponse indexResponse() throws IOException {
    String page = new String(read("index.html"), StandardCharsets.UTF_8);
    var policy = new StringBuilder("style-src 'self'");
    for (String name : STYLE_SHEETS) {
      byte[] style = read(name);
      String text = new String(style, StandardCharsets.UTF_8);
      page =
          page.replace(
              "<link rel=\"stylesheet\" href=\"" + name + "\">", "<style>" + text + "</style>");
      policy.append(" 'sha256-").append(sha256(style)).append('\'');
    }
    return response(
        HTML_TYPE, page.getBytes(StandardCharsets.UTF_8), CSP.replace("style-src 'self'", policy));
  }

  private static String sha256(byte[] bytes) {
    return Base64.getEncoder().encodeToString(Digests.sha256().digest(bytes));
  }

  private static ServerResponse response(String type, byte[] body, String policy) {
    return ServerResponse.of(type, body)
        .withHeader("Content-Security-Policy", policy)
        .withHeader("X-Content-Type-Options", "nosniff")
        .withHeader("Referrer-Policy", "no-referrer")
        .withHeader("Cache-Control", "no-cache");
  }

  private static String urlPath(String name) {
    return switch (name) {
      case "index.html" -> "/";
      case "figures.html" -> "/figures";
      default -> "/" + name;
    };
  }

  private static byte[] read(String name) throws IOException {
    try (InputStream in = PageSite.class.getResourceAsStream("site/" + name)) {
      if (in == null) {
        throw new IOException("resource " + name + " is missing from the jar; rebuild Vexor");
      }
      return in.readAllBytes();
    }
  }
}
