package org.vexor.solana.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.vexor.base.net.Connector;

/// The JSON-RPC of a Solana node, or of several: the first that answers is asked, and the others
/// while it does not. Any thread; a call blocks its caller for the time-out of each address at
/// most, while nodes want to be left alone, and for a second where answers are of no use.
public final class RpcClient implements AutoCloseable {
  /// How long a call waits for nodes that had too many requests.
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /// What passes soon, as a gateway that restarts, is tried again so often.
  private static final int TRIES = 3;

  private static final long PASSING_NS = 300_000_000L;

  private static final int NODE_BEHIND = -32005;

  /// Errors at which another node may know more: the method is not served there, the node is behind
  /// or starting, it keeps no history (agave rpc-client-api/src/custom_error.rs).
  private static final Set<Integer> ANOTHER_MAY =
      Set.of(RpcException.METHOD_NOT_FOUND, NODE_BEHIND, -32011, RpcException.WRONG_CLUSTER);

  private final List<RpcEndpoint> endpoints;
  private final Optional<HttpClient> http;
  private final Optional<Handler> local;
  private final RpcUrl address;
  private final Duration patience;
  private final JsonMapper mapper;
  private final AtomicLong ids;

  /// What makes a value of an answer; throws [IllegalArgumentException] or [ArithmeticException]
  /// when it is of another form.
  @FunctionalInterface
  public interface Reader<T> {
    T read(JsonNode result);
  }

  /// @param url `http` or `https`
  /// @param timeout of each call, connecting included
  public RpcClient(URI url, Duration timeout) {
    this(List.of(RpcUrl.of(url)), timeout);
  }

  /// @param urls at least one, the best first
  /// @param timeout for a whole call to one URL, from connecting to the last byte
  public RpcClient(List<RpcUrl> urls, Duration timeout) {
    this(new RpcClients(urls, timeout, Optional.empty(), InstantSource.system()), false);
  }

  RpcClient(RpcClients shared, boolean hasPriority) {
    Duration timeout = shared.timeout();
    patience = PATIENCE;
    mapper = new JsonMapper();
    ids = new AtomicLong();
    HttpClient client =
        Connector.SYSTEM.httpClient(
            shared.targets().stream().anyMatch(target -> target.url().isEncrypted()), timeout);
    endpoints =
        shared.targets().stream()
            .map(target -> new RpcEndpoint(target, hasPriority, timeout, client, mapper))
            .toList();
    http = Optional.of(client);
    local = Optional.empty();
    address = endpoints.getFirst().url();
  }

  /// Answers calls without a network.
  @FunctionalInterface
  public interface Handler {
    /// The result of a call with an array of parameters.
    JsonNode call(String method, JsonNode parameters) throws RpcException;
  }

  /// A client whose calls go to `handler`, on the calling thread and without retries: for simulated
  /// clusters.
  ///
  /// @param address used only in messages
  public static RpcClient inProcess(RpcUrl address, Handler handler) {
    return new RpcClient(address, handler);
  }

  private RpcClient(RpcUrl address, Handler handler) {
    this.address = address;
    local = Optional.of(handler);
    http = Optional.empty();
    endpoints = List.of();
    patience = Duration.ZERO;
    mapper = new JsonMapper();
    ids = new AtomicLong();
  }

  private RpcClient(RpcClient like, Duration patience) {
    this.patience = patience;
    mapper = like.mapper;
    ids = like.ids;
    http = like.http;
    local = like.local;
    address = like.address;
    endpoints = like.endpoints;
  }

  /// The same client for callers with something else to do: while the nodes want to be left alone,
  /// its calls fail at once and say for how long. Closing one closes both.
  public RpcClient withoutWaiting() {
    return new RpcClient(this, Duration.ZERO);
  }

  /// The first address, keys included: for asking, not for messages.
  public URI url() {
    return address.uri();
  }

  /// The first address.
  public RpcUrl address() {
    return address;
  }

  /// Who is asked, for people.
  public String name() {
    return address.toString();
  }

  /// Calls a method.
  ///
  /// @param parameters by position: strings, numbers, booleans, [JsonNode]s, lists and maps
  /// @return the `result`; a JSON null is a node too
  /// @throws RpcException with what the node said, or why there was no answer
  public JsonNode call(String method, Object... parameters) throws RpcException {
    return ask(method, result -> result, parameters);
  }

  /// Calls a method, and takes an answer of another form for none.
  ///
  /// @param parameters as of [#call]
  /// @throws RpcException with what the last node said, or why there was no answer
  public <T> T ask(String method, Reader<T> reader, Object... parameters) throws RpcException {
    ObjectNode request = JsonNodeFactory.instance.objectNode();
    request.put("jsonrpc", "2.0").put("id", ids.incrementAndGet()).put("method", method);
    request.set("params", mapper.valueToTree(parameters));
    if (local.isPresent()) {
      return read(address, method, local.get().call(method, request.path("params")), reader);
    }
    String text = request.toString();
    long untilNs = System.nanoTime() + patience.toNanos();
    for (int passed = 1; ; ) {
      try {
        return askEach(method, text, reader);
      } catch (RpcException e) {
        long pauseNs = e.retryAfter().orElse(Duration.ZERO).toNanos();
        if (pauseNs == 0 && isPassing(e) && passed < TRIES) {
          passed++;
          pauseNs = PASSING_NS;
        }
        if (pauseNs == 0 || System.nanoTime() + pauseNs - untilNs > 0 || !waited(pauseNs)) {
          throw e;
        }
      }
    }
  }

  /// Somebody is there, and says nothing of use.
  private static boolean isPassing(RpcException e) {
    boolean isAway =
        e.getCause() instanceof ConnectException
            || e.getCause() instanceof HttpTimeoutException
            || e.getCause() instanceof InterruptedException;
    return e.code() == RpcException.NO_ANSWER ? !isAway : e.code() == NODE_BEHIND;
  }

  private static boolean waited(long pauseNs) {
    long untilNs = System.nanoTime() + pauseNs;
    while (System.nanoTime() - untilNs < 0 && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(untilNs - System.nanoTime());
    }
    return !Thread.currentThread().isInterrupted();
  }

  /// The first answer counts; of the failures the one that is over first.
  private <T> T askEach(String method, String request, Reader<T> reader) throws RpcException {
    List<RpcException> failures = new ArrayList<>();
    for (RpcEndpoint endpoint : inOrder()) {
      try {
        T value = read(endpoint.url(), method, endpoint.ask(method, request), reader);
        endpoint.answered(Optional.empty());
        return value;
      } catch (RpcException e) {
        boolean isAnswer = e.code() != RpcException.NO_ANSWER;
        endpoint.answered(
            isAnswer && e.code() != RpcException.WRONG_CLUSTER ? Optional.empty() : Optional.of(e));
        if (isAnswer && !ANOTHER_MAY.contains(e.code())) {
          throw e;
        }
        failures.add(e);
      }
    }
    RpcException told = failures.getFirst();
    for (RpcException failure : failures) {
      // A response says more than an outage: the caller may know another name of the method.
      boolean isResponse =
          failure.code() != RpcException.NO_ANSWER
              && told.code() == RpcException.NO_ANSWER
              && told.retryAfter().isEmpty();
      told = isResponse || isSooner(failure, told) ? failure : told;
    }
    throw told;
  }

  /// As given, but those that did not answer a short while ago come last.
  private List<RpcEndpoint> inOrder() {
    return endpoints.size() == 1
        ? endpoints
        : endpoints.stream().sorted(Comparator.comparing(RpcEndpoint::isDown)).toList();
  }

  /// How far the local clock is ahead of the RPC node's (negative: behind), by the `Date` header of
  /// its latest response; accurate to about a second. Empty if there was no such header.
  public Optional<Duration> clockOffset() {
    return inOrder().stream().findFirst().flatMap(RpcEndpoint::clockOffset);
  }

  /// Which of the nodes do not answer, and why.
  public List<String> troubles() {
    return endpoints.stream().flatMap(endpoint -> endpoint.trouble().stream()).toList();
  }

  private static boolean isSooner(RpcException e, RpcException than) {
    return e.retryAfter().isPresent()
        && than.retryAfter().map(pause -> e.retryAfter().get().compareTo(pause) < 0).orElse(true);
  }

  private static <T> T read(RpcUrl of, String method, JsonNode result, Reader<T> reader)
      throws RpcException {
    try {
      return reader.read(result);
    } catch (IllegalArgumentException | ArithmeticException e) {
      String text = of.redact(result.toString());
      throw new RpcException(
          "%s of %s: unexpected response format: %s"
              .formatted(method, of, text.substring(0, Math.min(200, text.length()))),
          e);
    }
  }

  @Override
  public void close() {
    http.ifPresent(HttpClient::close);
  }
}
