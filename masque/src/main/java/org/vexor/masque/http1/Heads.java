package org.vexor.masque.http1;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.vexor.masque.forward.AbsoluteUrl;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHead;

/// Converts between Netty's HTTP/1.1 messages and the version-independent [RequestHead] and
/// [ResponseHead]. An Upgrade request corresponds to Extended CONNECT, and status 101 corresponds
/// to 200.
final class Heads {
  private static final int SWITCHING_PROTOCOLS = 101;
  private static final int OK = 200;

  private Heads() {}

  /// Converts a [RequestHead] to Netty's request. Extended CONNECT becomes a GET with `Upgrade`.
  static HttpRequest of(RequestHead head) {
    boolean isConnectTcp = head.isConnectTcp();
    String method = head.protocol().isPresent() ? HttpMethod.GET.name() : head.method();
    var request =
        new DefaultHttpRequest(
            HttpVersion.HTTP_1_1,
            HttpMethod.valueOf(method),
            isConnectTcp ? head.authority() : head.path());
    request.headers().set("host", head.authority());
    head.protocol()
        .ifPresent(
            protocol -> {
              request.headers().set("connection", Http1Connection.UPGRADE);
              request.headers().set(Http1Connection.UPGRADE, protocol);
            });
    head.fields().lines().forEach(line -> request.headers().add(line.getKey(), line.getValue()));
    return request;
  }

  /// Converts Netty's response to a [ResponseHead]. If `request` was an Upgrade, the result is
  /// empty for a 2xx response, and for a 101 response that does not switch to the requested
  /// protocol.
  static Optional<ResponseHead> response(HttpResponse response, RequestHead request) {
    int status = response.status().code();
    FieldLines fields = fields(response.headers());
    if (request.protocol().isEmpty()) {
      return Optional.of(new ResponseHead(status, fields));
    }
    if (status != SWITCHING_PROTOCOLS) {
      return status >= OK && status < 300
          ? Optional.empty()
          : Optional.of(new ResponseHead(status, fields));
    }
    boolean switched =
        containsToken(fields, "connection", Http1Connection.UPGRADE)
            && fields
                .single(Http1Connection.UPGRADE)
                .filter(request.protocol().get()::equalsIgnoreCase)
                .isPresent();
    return switched ? Optional.of(new ResponseHead(OK, fields)) : Optional.empty();
  }

  /// Converts Netty's request to a [RequestHead]. Returns empty if the request is malformed.
  static Optional<RequestHead> request(HttpRequest request) {
    FieldLines fields = fields(request.headers());
    Optional<String> host = fields.single("host");
    boolean isConnect = request.method().equals(HttpMethod.CONNECT);
    // HTTP/1.0 is accepted for CONNECT and for absolute URLs, because many clients send such proxy
    // requests. Only HTTP/1.1 requires a Host field (RFC 9112 §3.2).
    Optional<AbsoluteUrl> absoluteUrl = AbsoluteUrl.parse(request.uri());
    boolean isHttp10ProxyRequest =
        (isConnect || absoluteUrl.isPresent())
            && request.protocolVersion().equals(HttpVersion.HTTP_1_0);
    boolean isHttp11WithHost =
        request.protocolVersion().equals(HttpVersion.HTTP_1_1) && host.isPresent();
    if (!(isHttp10ProxyRequest || isHttp11WithHost) || !request.decoderResult().isSuccess()) {
      return Optional.empty();
    }
    if (isConnect) {
      return Optional.of(
          new RequestHead(
              RequestHead.CONNECT,
              Optional.empty(),
              "",
              request.uri(),
              "",
              withoutConnectionFields(fields)));
    }
    Optional<String> protocol =
        request.method().equals(HttpMethod.GET)
                && containsToken(fields, "connection", Http1Connection.UPGRADE)
            ? protocol(fields)
            : Optional.empty();
    boolean isTunnelUpgrade = protocol.filter(RequestHead::isTunnelProtocol).isPresent();
    if (absoluteUrl.isPresent() && (isHttp10ProxyRequest || !isTunnelUpgrade)) {
      return Optional.of(
          new RequestHead(
              request.method().name(),
              Optional.empty(),
              "http",
              absoluteUrl.get().authority(),
              absoluteUrl.get().path(),
              fields));
    }
    return host.map(
        authority ->
            new RequestHead(
                protocol.isPresent() ? RequestHead.CONNECT : request.method().name(),
                protocol,
                "https",
                authority,
                path(request.uri()),
                withoutConnectionFields(fields)));
  }

  /// Returns the first protocol in the `Upgrade` field that is a tunnel protocol or, if there is
  /// none, the first protocol listed.
  private static Optional<String> protocol(FieldLines fields) {
    List<String> offered = elements(fields, Http1Connection.UPGRADE).toList();
    return offered.stream()
        .filter(RequestHead::isTunnelProtocol)
        .findFirst()
        .or(() -> offered.stream().findFirst());
  }

  /// Returns the path and query of a request target, which is either a path or an absolute URL (RFC
  /// 9112 §3.2).
  private static String path(String uri) {
    int schemeEnd = uri.indexOf("://");
    if (uri.startsWith("/") || schemeEnd < 0) {
      return uri;
    }
    int path = uri.indexOf('/', schemeEnd + 3);
    return path < 0 ? "/" : uri.substring(path);
  }

  private static boolean containsToken(FieldLines fields, String name, String token) {
    return elements(fields, name).anyMatch(token::equalsIgnoreCase);
  }

  /// Returns the elements of a comma-separated field, collected from all lines with that name.
  private static Stream<String> elements(FieldLines fields, String name) {
    return fields.values(name).stream()
        .flatMap(value -> Arrays.stream(value.split(",", -1)))
        .map(String::strip)
        .filter(token -> !token.isEmpty());
  }

  /// Converts a [ResponseHead] to Netty's response. A successful response to an Upgrade request
  /// becomes a 101.
  ///
  /// @param protocol the protocol of the Upgrade request; empty for other requests
  static HttpResponse of(ResponseHead head, Optional<String> protocol) {
    boolean switching = protocol.isPresent() && head.isSuccess();
    int status = switching ? SWITCHING_PROTOCOLS : head.status();
    var response =
        new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
    head.fields().lines().forEach(line -> response.headers().add(line.getKey(), line.getValue()));
    if (switching) {
      response.headers().set("connection", Http1Connection.UPGRADE);
      response.headers().set(Http1Connection.UPGRADE, protocol.get());
    }
    return response;
  }

  private static FieldLines fields(HttpHeaders headers) {
    return FieldLines.of(headers.entries());
  }

  /// Returns a copy without the `Connection`, `Upgrade` and `Host` fields.
  private static FieldLines withoutConnectionFields(FieldLines fields) {
    return FieldLines.of(
        fields.lines().stream()
            .filter(
                line ->
                    !line.getKey().equals("connection")
                        && !line.getKey().equals(Http1Connection.UPGRADE)
                        && !line.getKey().equals("host"))
            .toList());
  }
}
