package org.vexor.serve.rpc.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import org.vexor.serve.http.HttpCall;
import org.vexor.serve.http.HttpPort;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.http.ServerResponse;
import org.vexor.serve.rpc.RpcCalls;
import org.vexor.serve.rpc.RpcNode;
import org.vexor.serve.rpc.SubmitResult;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.transaction.Octets;

/// [ProxyMethods] between a fake local node and a scripted upstream node on loopback.
final class ProxyFixture implements ProxyMethods.LocalNode, AutoCloseable {
  static final Pubkey IDENTITY = Pubkey.fromBase58("9QzsJf7LPLj8GkXbYT3LFDKqsj2hHG7TA3xinJHu8epQ");

  private static final JsonMapper JSON = new JsonMapper();

  record Submitted(Signature signature, Octets bytes, OptionalInt retries) {}

  final List<Submitted> submitted = new CopyOnWriteArrayList<>();
  final List<JsonNode> upstreamRequests = new CopyOnWriteArrayList<>();
  final RpcCalls calls;
  final ProxyMethods methods;
  volatile SubmitResult submitResult = new SubmitResult.Accepted();
  volatile Optional<String> problem = Optional.empty();
  volatile boolean restrictsLeaders;
  volatile boolean canSubmitAtOnce = true;

  private final Map<String, Function<JsonNode, ServerResponse>> script = new ConcurrentHashMap<>();
  private final HttpPort upstream =
      HttpPort.start(
          new HttpSite().on("POST", "/", this::respond),
          new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  private final RpcClient client =
      new RpcClient(
          URI.create("http://127.0.0.1:" + upstream.address().getPort() + "/?key=SECRET123"),
          Duration.ofMinutes(1));

  volatile long nowNs;

  ProxyFixture() throws IOException {
    methods = new ProxyMethods(this, client, () -> nowNs);
    calls = new RpcCalls(methods);
  }

  /// Makes the upstream node answer a method with the `result` or `error` member of `response`.
  void answer(String method, JsonNode response) {
    script.put(method, request -> withId(response, request));
  }

  void result(String method, String json) {
    answer(method, RpcCalls.json("{'result':" + json + "}"));
  }

  void error(String method, String json) {
    answer(method, RpcCalls.json("{'error':" + json + "}"));
  }

  void respondWith(String method, Supplier<ServerResponse> response) {
    script.put(method, _ -> response.get());
  }

  void httpStatus(String method, int status) {
    script.put(method, _ -> ServerResponse.of("text/plain", "busy").withStatus(status));
  }

  /// Makes the upstream node run `delay`, and then fail with status 500.
  void failAfter(String method, Runnable delay) {
    script.put(
        method,
        _ -> {
          delay.run();
          return ServerResponse.of("text/plain", "busy").withStatus(500);
        });
  }

  /// Makes the upstream node run `delay`, and then return a result.
  void resultAfter(String method, String json, Runnable delay) {
    script.put(
        method,
        request -> {
          delay.run();
          return withId(RpcCalls.json("{'result':" + json + "}"), request);
        });
  }

  /// Forgets the script and all calls.
  void reset() {
    script.clear();
    submitted.clear();
    upstreamRequests.clear();
  }

  List<String> upstreamMethods() {
    return upstreamRequests.stream().map(request -> request.path("method").asText()).toList();
  }

  private ServerResponse respond(HttpCall call) throws IOException {
    JsonNode request = JSON.readTree(call.body());
    upstreamRequests.add(request);
    JsonNode notFound = RpcCalls.json("{'error':{'code':-32601,'message':'Method not found'}}");
    return script
        .getOrDefault(request.path("method").asText(), _ -> withId(notFound, request))
        .apply(request);
  }

  private static ServerResponse withId(JsonNode response, JsonNode request) {
    ObjectNode copy = response.deepCopy();
    return ServerResponse.of("application/json", copy.set("id", request.path("id")).toString());
  }

  @Override
  public SubmitResult submit(
      Signature signature,
      byte[] transaction,
      OptionalInt retries,
      Optional<InetSocketAddress> connection) {
    submitted.add(new Submitted(signature, Octets.of(transaction), retries));
    return submitResult;
  }

  @Override
  public boolean canSubmitAtOnce() {
    return canSubmitAtOnce;
  }

  @Override
  public boolean restrictsLeaders() {
    return restrictsLeaders;
  }

  @Override
  public Optional<String> problem() {
    return problem;
  }

  @Override
  public Pubkey identity() {
    return IDENTITY;
  }

  @Override
  public List<RpcNode> clusterNodes() {
    return List.of(
        new RpcNode(
            IDENTITY,
            Optional.of(new InetSocketAddress("192.0.2.1", 8001)),
            Optional.of(new InetSocketAddress("2001:db8:1:2:3:4:5:6", 8002)),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.of("1.2.3"),
            9));
  }

  @Override
  public void close() {
    client.close();
    upstream.close();
  }
}
