package org.vexor.serve.http;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// The routing table of an HTTP server, by path and method. Configure it completely, from one
/// thread, before passing it to [HttpPort].
public final class HttpSite {
  private final Map<String, Map<String, Responder>> responders = new HashMap<>();
  private final Map<String, SocketListener> sockets = new HashMap<>();
  private final Map<String, EventSource> events = new HashMap<>();

  private final Refusals refusals = new Refusals();
  private Function<HttpCall, Optional<ServerResponse>> guard = _ -> Optional.empty();

  /// Adds a responder for GET and HEAD.
  public HttpSite get(String path, Responder responder) {
    return on("GET", path, responder);
  }

  /// Adds a responder for the HTTP method `method` on `path`.
  public HttpSite on(String method, String path, Responder responder) {
    responders.computeIfAbsent(path, _ -> new HashMap<>()).put(method, responder);
    return this;
  }

  /// Accepts WebSocket connections on `path`. Plain requests for the same path still go to its
  /// responders.
  public HttpSite socket(String path, SocketListener listener) {
    sockets.put(path, listener);
    return this;
  }

  /// Serves server-sent events in response to GET requests for a path.
  public HttpSite events(String path, EventSource source) {
    events.put(path, source);
    return this;
  }

  /// Sets a filter that runs before routing. The filter returns a response to reject the request,
  /// or empty to let it proceed.
  public HttpSite guard(Function<HttpCall, Optional<ServerResponse>> filter) {
    guard = filter;
    return this;
  }

  /// The counters of the requests and connections that the server of this site has refused.
  public Refusals refusals() {
    return refusals;
  }

  /// Applies the filter: returns the response that rejects the request, or empty to route it.
  Optional<ServerResponse> applyGuard(HttpCall call) {
    return guard.apply(call);
  }

  Optional<SocketListener> socket(String path) {
    return Optional.ofNullable(sockets.get(path));
  }

  Optional<EventSource> events(String path) {
    return Optional.ofNullable(events.get(path));
  }

  /// Returns the responder for a request. If none is registered, returns one that responds with
  /// status 404 for an unknown path, or 405 for an unsupported method.
  Responder responder(String method, String path) {
    Map<String, Responder> respondersByMethod = responders.get(path);
    if (respondersByMethod == null) {
      return _ -> ServerResponse.NOT_FOUND;
    }
    return respondersByMethod.getOrDefault(
        method.equals("HEAD") ? "GET" : method, _ -> ServerResponse.METHOD_NOT_ALLOWED);
  }
}
