package org.vexor.serve.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.vexor.base.net.Target;

/// An HTTP request that the server has received, with its complete body.
public final class HttpCall {
  /// The scheme and authority of a request target in absolute form (RFC 9112 §3.2.2).
  private static final Pattern ABSOLUTE_FORM_PREFIX = Pattern.compile("(?i)^https?://[^/?]*/?");

  private static final Pattern PROXY_HEADER =
      Pattern.compile("(?i)forwarded|via|x-forwarded-.*|x-real-ip");

  private final String method;
  private final String path;
  private final String query;
  private final HttpHeaders headers;
  private final byte[] body;
  private final HttpVersion version;
  private final @Nullable SocketAddress peer;

  HttpCall(HttpRequest request, byte[] body, @Nullable SocketAddress peer) {
    this.method = request.method().name();
    var decoder =
        new QueryStringDecoder(ABSOLUTE_FORM_PREFIX.matcher(request.uri()).replaceFirst("/"));
    this.path = decoder.rawPath();
    this.query = decoder.rawQuery();
    this.headers = request.headers();
    this.body = body;
    this.version = request.protocolVersion();
    this.peer = peer;
  }

  /// The method, such as `GET`.
  public String method() {
    return method;
  }

  /// The path, without the query. It is not percent-decoded.
  public String path() {
    return path;
  }

  /// The raw query string; empty if the URI has no query.
  public String query() {
    return query;
  }

  /// The first value of a header; the name is case-insensitive.
  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }

  /// The remote address of the connection, which may be that of a reverse proxy.
  public Optional<InetSocketAddress> peer() {
    return peer instanceof InetSocketAddress address ? Optional.of(address) : Optional.empty();
  }

  /// Whether the request comes from a loopback address, has a loopback `Host`, which rules out DNS
  /// rebinding, and shows no sign of a reverse proxy. HTTP/1.0 is such a sign: nginx has long
  /// forwarded with it by default, and adds no header.
  public boolean isLocal() {
    return peer instanceof InetSocketAddress address
        && address.getAddress().isLoopbackAddress()
        && header("Host").filter(Target::isLoopbackAuthority).isPresent()
        && version.equals(HttpVersion.HTTP_1_1)
        && headers.names().stream().noneMatch(PROXY_HEADER.asMatchPredicate());
  }

  /// The body, which must not be modified.
  public byte[] body() {
    return body;
  }
}
