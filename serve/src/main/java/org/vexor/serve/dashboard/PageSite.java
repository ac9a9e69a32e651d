package org.vexor.serve.dashboard;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.vexor.serve.http.EventSource;
import org.vexor.serve.http.HttpAnswer;
import org.vexor.serve.http.HttpSite;

/// Serves the dashboard's static files.
public final class PageSite {
  private static final String SCRIPT = "text/javascript; charset=utf-8";
  private static final String STYLE = "text/css; charset=utf-8";
  private static final String HTML = "text/html; charset=utf-8";

  private static final Map<String, String> TYPES =
      Map.of("html", HTML, "css", STYLE, "js", SCRIPT, "txt", "text/plain; charset=utf-8");
  private static final List<String> FILES =
      List.of(
          "index.html",
          "figures.html",
          "page.css",
          "page.js",
          "dom.js",
          "slots.js",
          "panels.js",
          "resources.js",
          "charts.js",
          "uplot.js",
          "uplot.css",
          "uplot-license.txt");

  /// The Content-Security-Policy of the dashboard. It forbids resources from other origins and
  /// inline scripts, because the page shows untrusted text.
  private static final String CSP =
      "default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; img-src data:;"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private static final List<String> STYLES = List.of("page.css", "uplot.css");

  /// The Content-Security-Policy of `figures.html`, the metrics table, whose script and style are
  /// inline.
  private static final String METRICS_TABLE_CSP =
      "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; connect-src"
          + " 'self'";

  private PageSite() {}

  /// Adds the dashboard at `/` and its event stream at `/events`.
  ///
  /// @throws IOException if a resource is missing from the jar
  public static HttpSite on(HttpSite site, EventSource feed) throws IOException {
    for (String name : FILES) {
      String type = Objects.requireNonNull(TYPES.get(name.substring(name.indexOf('.') + 1)));
      HttpAnswer answer =
          name.equals("index.html")
              ? index()
              : answer(type, read(name), name.equals("figures.html") ? METRICS_TABLE_CSP : CSP);
      site.get(path(name), _ -> answer);
    }
    return site.events("/events", feed);
  }

  /// Builds the response for `index.html` with its style sheets inlined, which saves the round
  /// trips that would delay the first paint. The Content-Security-Policy allows each inlined style
  /// sheet by its hash.
  private static HttpAnswer index() throws IOException {
    String page = new String(read("index.html"), StandardCharsets.UTF_8);
    var policy = new StringBuilder("style-src 'self'");
    for (String name : STYLES) {
      byte[] style = read(name);
      String text = new String(style, StandardCharsets.UTF_8);
      page =
          page.replace(
              "<link rel=\"stylesheet\" href=\"" + name + "\">", "<style>" + text + "</style>");
      policy.append(" 'sha256-").append(sha256(style)).append('\'');
    }
    return answer(
        HTML, page.getBytes(StandardCharsets.UTF_8), CSP.replace("style-src 'self'", policy));
  }

  private static String sha256(byte[] bytes) {
    try {
      return Base64.getEncoder().encodeToString(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JDK", e);
    }
  }

  private static HttpAnswer answer(String type, byte[] body, String policy) {
    return HttpAnswer.of(type, body)
        .with("Content-Security-Policy", policy)
        .with("X-Content-Type-Options", "nosniff")
        .with("Referrer-Policy", "no-referrer")
        .with("Cache-Control", "no-cache");
  }

  private static String path(String name) {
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
