package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.vexor.serve.http.HttpCall;
import org.vexor.serve.http.HttpPort;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.http.Refusals;
import org.vexor.serve.http.ServerResponse;

/// Serves JSON-RPC over HTTP and WebSocket. It listens on the configured port and, unless that is
/// 0, also on the next higher port, where client SDKs expect the WebSocket.
public final class RpcServer implements AutoCloseable {
  /// The highest port to listen on, which leaves the next one for the WebSocket.
  public static final int MAX_PORT = 65_534;

  private static final String CORS_MAX_AGE_SECONDS = "86400";

  private final RpcDispatcher dispatcher;
  private final Refusals refusals;
  private final RpcMethods methods;
  private final HttpPort port;

  private RpcServer(
      RpcMethods methods,
      SubscriptionSource subscriptions,
      InetSocketAddress bindAddress,
      HttpSite site)
      throws IOException {
    refusals = site.refusals();
    dispatcher = new RpcDispatcher(refusals);
    var subscribers = new Subscribers(subscriptions, Scheduler.SYSTEM, refusals);
    this.methods = methods;
    var pubSub = new PubSub(subscribers, this::executeToString);
    site.on("POST", "/", new PostResponder(dispatcher, methods))
        .on("OPTIONS", "/", RpcServer::corsPreflight)
        .get("/health", _ -> withCors(ServerResponse.of("text/plain", health())))
        .socket("/", pubSub);
    port =
        HttpPort.start(
            site,
            Stream.of(
                    bindAddress,
                    new InetSocketAddress(bindAddress.getAddress(), bindAddress.getPort() + 1))
                .limit(bindAddress.getPort() == 0 ? 1 : 2)
                .toArray(InetSocketAddress[]::new));
    subscriptions.attach(subscribers);
  }

  /// Starts the server.
  ///
  /// @param bindAddress the address to listen on. There is no authentication, so anyone who can
  ///   reach it can send transactions. The port is at most [#MAX_PORT]; 0 selects a single free
  ///   port.
  /// @throws IOException if an address cannot be bound
  public static RpcServer start(
      RpcMethods methods, SubscriptionSource subscriptions, InetSocketAddress bindAddress)
      throws IOException {
    return start(methods, subscriptions, bindAddress, new HttpSite());
  }

  /// Starts the server with additional HTTP routes. See [#start(RpcMethods, SubscriptionSource,
  /// InetSocketAddress)] for the other parameters.
  ///
  /// @param site the caller's routes, to which this server adds GET on `/health`, and POST, OPTIONS
  ///   and WebSocket on `/`
  /// @throws IOException if an address cannot be bound
  public static RpcServer start(
      RpcMethods methods,
      SubscriptionSource subscriptions,
      InetSocketAddress bindAddress,
      HttpSite site)
      throws IOException {
    try {
      return new RpcServer(methods, subscriptions, bindAddress, site);
    } catch (IOException e) {
      throw new IOException("JSON-RPC " + e.getMessage(), e);
    }
  }

  private Optional<String> executeToString(String request) {
    return dispatcher.executeToString(request.getBytes(StandardCharsets.UTF_8), methods);
  }

  /// Adds CORS headers that allow any origin, as Agave does (rpc/src/rpc_service.rs). That is safe
  /// because a transaction is authorized by its signatures, not by its origin.
  static ServerResponse withCors(ServerResponse response) {
    return response
        .withHeader("Access-Control-Allow-Origin", "*")
        .withHeader("Access-Control-Expose-Headers", "Retry-After");
  }

  private static ServerResponse corsPreflight(HttpCall call) {
    return withCors(ServerResponse.empty(204))
        .withHeader("Access-Control-Allow-Methods", "POST, GET, OPTIONS")
        .withHeader(
            "Access-Control-Allow-Headers",
            call.header("Access-Control-Request-Headers").orElse("content-type"))
        .withHeader("Access-Control-Max-Age", CORS_MAX_AGE_SECONDS);
  }

  private String health() {
    var params = new RpcParams(MissingNode.getInstance(), IntNode.valueOf(1));
    return dispatcher.callWithinLimits("getHealth", params, methods) instanceof RpcOutcome.Result
        ? "ok"
        : "behind";
  }

  /// The counters of refused requests and closed connections.
  public Refusals refusals() {
    return refusals;
  }

  /// The bound address with the configured port, or with the selected port if that was 0.
  public InetSocketAddress address() {
    return port.address();
  }

  /// How long no HTTP request has been in progress, in nanoseconds.
  public long idleNs() {
    return port.idleNs();
  }

  /// The server's event loop, so that a watchdog can check that it is responsive.
  public Executor executor() {
    return port.executor();
  }

  /// Stops listening and closes all connections.
  @Override
  public void close() {
    port.close();
  }
}
