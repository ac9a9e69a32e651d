package org.vexor.serve.http;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// What is where: responders by path and method, WebSockets and events by path. Filled by one
/// thread, before a port serves it.
public final class HttpSite {
  private final Map<String, Map<String, Responder>> responders = new HashMap<>();
  private final Map<String, SocketListener> sockets = new HashMap<>();
  private final Map<String, EventSource> events = new HashMap<>();

  private final Refusals refusals = new Refusals();
  private Function<HttpCall, Optional<HttpAnswer>> guard = _ -> Optional.empty();

  /// Answers GET, and HEAD.
  public HttpSite get(String path, Responder responder) {
    return on("GET", path, responder);
  }

  /// Answers a method.
  public HttpSite on(String method, String path, Responder responder) {
    responders.computeIfAbsent(path, _ -> new HashMap<>()).put(method, responder);
    return this;
  }

  /// Takes WebSockets; requests of the same path are answered besides.
  public HttpSite socket(String path, SocketListener listener) {
    sockets.put(path, listener);
    return this;
  }

  /// Gives server-sent events to who asks with GET.
  public HttpSite events(String path, EventSource source) {
    events.put(path, source);
    return this;
  }

  /// Asks this of each request before anything else: empty to let it pass, or what it is answered.
  public HttpSite guard(Function<HttpCall, Optional<HttpAnswer>> by) {
    guard = by;
    return this;
  }

  /// The counters of the port that serves this site.
  public Refusals refusals() {
    return refusals;
  }

  Optional<HttpAnswer> refusal(HttpCall call) {
    return guard.apply(call);
  }

  Optional<SocketListener> socket(String path) {
    return Optional.ofNullable(sockets.get(path));
  }

  Optional<EventSource> events(String path) {
    return Optional.ofNullable(events.get(path));
  }

  Responder responder(String method, String path) {
    Map<String, Responder> methods = responders.get(path);
    if (methods == null) {
      return _ -> HttpAnswer.NOT_FOUND;
    }
    return methods.getOrDefault(
        method.equals("HEAD") ? "GET" : method, _ -> HttpAnswer.NO_SUCH_METHOD);
  }
}
