package org.vexor.solana.rpc;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.base.net.Target;

/// The URL of a JSON-RPC endpoint. It may contain API keys: [#toString] redacts them and is safe to
/// log, while [#uri] and [#authorization] are only for requests.
public final class RpcUrl {
  /// The cluster monikers of `solana config set --url`.
  private static final Map<String, String> CLUSTERS =
      Map.of(
          "mainnet", "https://api.mainnet-beta.solana.com",
          "mainnet-beta", "https://api.mainnet-beta.solana.com",
          "testnet", "https://api.testnet.solana.com",
          "devnet", "https://api.devnet.solana.com",
          "localhost", "http://127.0.0.1:8899");

  /// The endpoint under mainnet's newer name (solana.com/docs/references/clusters).
  private static final String MAINNET_FALLBACK = "https://api.mainnet.solana.com";

  /// Path segments of this length are treated as keys. Names such as `v2` and `solana-mainnet` are
  /// shorter.
  private static final int MIN_KEY_LENGTH = 16;

  private static final int MIN_SECRET_LENGTH = 4;
  private static final String REDACTED = "...";

  private final URI uri;
  private final Optional<String> authorization;

  private RpcUrl(URI uri, Optional<String> authorization) {
    this.uri = uri;
    this.authorization = authorization;
  }

  /// Parses an `http` or `https` URL, HOST:PORT, or a cluster moniker (`mainnet`, `mainnet-beta`,
  /// `testnet`, `devnet`, `localhost`, or its first letter).
  ///
  /// @throws IllegalArgumentException with a message that contains no secrets
  public static RpcUrl parse(String text) {
    String given = text.strip();
    for (Map.Entry<String, String> cluster : CLUSTERS.entrySet()) {
      if (given.equals(cluster.getKey()) || given.equals(cluster.getKey().substring(0, 1))) {
        return parse(cluster.getValue());
      }
    }
    try {
      return of(new URI(given.contains("://") ? given : "http://" + given));
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(
          "invalid RPC URL: " + e.getReason() + "; use http://HOST:PORT", e);
    }
  }

  /// Parses each text as [#parse] does, and keeps the order. If one is a moniker of mainnet, that
  /// cluster's second public endpoint is appended for failover.
  public static List<RpcUrl> parseAll(List<String> texts) {
    boolean namesMainnet =
        texts.stream().anyMatch(text -> text.strip().matches("m(ainnet(-beta)?)?"));
    return Stream.concat(texts.stream(), Stream.of(MAINNET_FALLBACK).filter(_ -> namesMainnet))
        .map(RpcUrl::parse)
        .toList();
  }

  /// Wraps a URI.
  ///
  /// @throws IllegalArgumentException if its scheme is not http or https, or it has no host
  public static RpcUrl of(URI url) {
    String scheme = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT);
    if (!(scheme.equals("http") || scheme.equals("https"))) {
      throw new IllegalArgumentException("RPC URL " + shown(url) + " must use http or https");
    }
    if (url.getHost() == null) {
      throw new IllegalArgumentException(
          "RPC URL " + shown(url) + " " + Target.describeInvalidHost(url));
    }
    Optional<String> authorization =
        Optional.ofNullable(url.getUserInfo())
            .map(user -> user.getBytes(StandardCharsets.UTF_8))
            .map(bytes -> "Basic " + Base64.getEncoder().encodeToString(bytes));
    return new RpcUrl(authorization.isEmpty() ? url : url(scheme, url, port(url)), authorization);
  }

  private static String port(URI url) {
    return url.getPort() < 0 ? "" : ":" + url.getPort();
  }

  private static URI url(String scheme, URI template, String port) {
    String path = template.getRawPath() == null ? "" : template.getRawPath();
    String query = template.getRawQuery() == null ? "" : "?" + template.getRawQuery();
    return URI.create(scheme + "://" + template.getHost() + port + path + query);
  }

  /// Returns the request URI, with API keys but without user and password.
  public URI uri() {
    return uri;
  }

  /// Returns whether this is one of Solana's rate-limited public endpoints.
  boolean isPublicEndpoint() {
    return String.valueOf(uri.getHost())
        .toLowerCase(Locale.ROOT)
        .matches("api\\.[a-z-]+\\.solana\\.com");
  }

  /// Removes this URL's secrets from a server's text, which may quote the request.
  String redact(String text) {
    List<String> secrets = new ArrayList<>();
    for (String path : Arrays.asList(uri.getRawPath(), uri.getPath())) {
      Arrays.stream(Objects.toString(path, "").split("/", -1))
          .filter(RpcUrl::isKey)
          .forEach(secrets::add);
    }
    for (String query : Arrays.asList(uri.getRawQuery(), uri.getQuery())) {
      for (String part : Objects.toString(query, "").split("&", -1)) {
        secrets.add(part.substring(part.indexOf('=') + 1));
      }
    }
    if (authorization.isPresent()) {
      String token = authorization.get().substring("Basic ".length());
      secrets.add(token);
      secrets.addAll(
          List.of(
              new String(Base64.getDecoder().decode(token), StandardCharsets.UTF_8).split(":", 2)));
    }
    String redacted = text;
    for (String secret : secrets) {
      redacted =
          secret.length() < MIN_SECRET_LENGTH ? redacted : redacted.replace(secret, REDACTED);
    }
    return redacted;
  }

  /// Returns whether the scheme is https.
  boolean isEncrypted() {
    return "https".equalsIgnoreCase(uri.getScheme());
  }

  /// Returns the Basic `Authorization` header for the URL's user and password, if it has them.
  public Optional<String> authorization() {
    return authorization;
  }

  /// Returns the node's default WebSocket URL: the next port if the URL has an explicit one, and
  /// otherwise the default port.
  public URI webSocket() {
    String scheme = isEncrypted() ? "wss" : "ws";
    return url(scheme, uri, uri.getPort() < 0 ? "" : ":" + (uri.getPort() + 1));
  }

  /// Formats a URL for display, without user, password, query values, and path segments that may be
  /// keys.
  public static String shown(URI url) {
    if (url.getHost() == null) {
      return url.getScheme() == null ? REDACTED : url.getScheme() + ":" + REDACTED;
    }
    String path =
        url.getRawPath() == null
            ? ""
            : Arrays.stream(url.getRawPath().split("/", -1))
                .map(part -> isKey(part) ? REDACTED : part)
                .collect(Collectors.joining("/"));
    String query =
        url.getRawQuery() == null
            ? ""
            : Arrays.stream(url.getRawQuery().split("&", -1))
                .map(part -> part.contains("=") ? part.substring(0, part.indexOf('=') + 1) : "")
                .map(name -> name + REDACTED)
                .collect(Collectors.joining("&", "?", ""));
    return url.getScheme() + "://" + url.getHost() + port(url) + path + query;
  }

  private static boolean isKey(String part) {
    return part.length() >= MIN_KEY_LENGTH;
  }

  /// Returns the URL without secrets.
  @Override
  public String toString() {
    return shown(uri);
  }
}
