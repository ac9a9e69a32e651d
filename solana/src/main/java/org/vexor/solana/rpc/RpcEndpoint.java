package org.vexor.solana.rpc;

import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.vexor.base.net.Connector;
import org.vexor.solana.http.Futures;
import org.vexor.solana.http.HttpClient;
import org.vexor.solana.http.Post;
import org.vexor.solana.http.Response;

/// One RPC URL: sends a request, classifies the response, and tracks health. Thread-safe.
final class RpcEndpoint {
  /// A forwarded response of this size is streamed; errors are shorter.
  private static final int MAX_BUFFERED_BYTES = 64 << 10;

  /// A forwarded success that is longer is not parsed.
  private static final int MAX_PARSED_BYTES = 1 << 10;

  private static final int OK = 200;

  private static final int TOO_MANY_REQUESTS = 429;
  private static final int UNAVAILABLE = 503;
  private static final int MAX_EXCERPT_LENGTH = 200;

  /// The pause without a `Retry-After` header, as in Agave (rpc-client/src/http_sender.rs).
  private static final Duration DEFAULT_PAUSE = Duration.ofMillis(500);

  private static final Duration MAX_PAUSE = Duration.ofMinutes(2);

  private static final long DOWN_NS = Duration.ofSeconds(10).toNanos();

  /// Longer, because each attempt on a stalled node costs a whole timeout.
  private static final long DOWN_AFTER_TIMEOUT_NS = Duration.ofMinutes(1).toNanos();

  /// Longer than a run of skipped leader windows.
  private static final long ADVANCING_NS = Duration.ofSeconds(15).toNanos();

  private static final String GENESIS_REQUEST =
      "{\"jsonrpc\":\"2.0\",\"id\":0,\"method\":\"getGenesisHash\",\"params\":[]}";

  private final RpcClients.Target target;
  private final RateLimiter.Caller caller;
  private final RpcUrl url;
  private final Duration timeout;
  private final HttpClient http;
  private final JsonMapper mapper;
  private final HttpHeaders headers =
      new DefaultHttpHeaders()
          .add("Content-Type", "application/json")
          .add("Accept-Encoding", ResponseBody.GZIP);
  private volatile boolean isGenesisVerified;
  private volatile Optional<String> genesis = Optional.empty();
  private volatile Optional<Duration> clockOffset = Optional.empty();
  private volatile long downUntilNs = System.nanoTime();
  private volatile long latestSlot = Long.MAX_VALUE;
  private volatile long advancingUntilNs = System.nanoTime();
  private volatile Optional<String> failureReason = Optional.empty();

  RpcEndpoint(
      RpcClients.Target target,
      RateLimiter.Caller caller,
      Duration timeout,
      HttpClient http,
      JsonMapper mapper) {
    this.target = target;
    this.caller = caller;
    this.url = target.url();
    this.timeout = timeout;
    this.http = http;
    this.mapper = mapper;
    url.authorization().ifPresent(user -> headers.add("Authorization", user));
  }

  /// See [RpcClient#forProxy].
  RpcEndpoint forProxy(RateLimiter.Caller proxy, Duration responseTimeout) {
    return new RpcEndpoint(target, proxy, responseTimeout, http, mapper);
  }

  private boolean isProxy() {
    return caller.isProxy();
  }

  RpcUrl url() {
    return url;
  }

  Optional<Duration> clockOffset() {
    return clockOffset;
  }

  /// Returns whether the node failed recently, so that others should be tried first.
  boolean isDown() {
    return downUntilNs - System.nanoTime() > 0 || (isProxy() && target.isFailing().get());
  }

  /// Whether a recent [#recordSlot] was higher than the one before it.
  boolean isAdvancing() {
    return advancingUntilNs - System.nanoTime() > 0;
  }

  void recordSlot(long slot) {
    if (slot > latestSlot) {
      advancingUntilNs = System.nanoTime() + ADVANCING_NS;
    }
    latestSlot = slot;
  }

  /// Whether the node is far behind another one. Shared by all clients of the URL.
  boolean isLagging() {
    return target.lag().get() != null;
  }

  void setLag(Optional<String> description) {
    target.lag().set(description.orElse(null));
  }

  /// The latest failure or the lag; empty while the node is healthy.
  Optional<String> failureReason() {
    return failureReason.or(() -> Optional.ofNullable(target.lag().get()));
  }

  /// The node's genesis hash, fetched once; empty if it does not report one now.
  Optional<String> genesis() {
    try {
      if (genesis.isEmpty()) {
        genesis = Optional.of(post("getGenesisHash", GENESIS_REQUEST).asText(""));
      }
      return genesis;
    } catch (RpcException _) {
      return Optional.empty();
    }
  }

  /// Records the outcome of a request.
  void recordOutcome(Optional<RpcException> failure) {
    if (!isProxy()) {
      target.isFailing().set(failure.isPresent());
    } else if (failure.isPresent() && !isIndependentOfRequest(failure.get())) {
      return;
    }
    failureReason = failure.map(e -> String.valueOf(e.getMessage()));
    downUntilNs =
        System.nanoTime()
            + failure
                .map(
                    e ->
                        e.getCause() instanceof HttpTimeoutException
                            ? DOWN_AFTER_TIMEOUT_NS
                            : DOWN_NS)
                .orElse(0L);
  }

  private static boolean isIndependentOfRequest(RpcException failure) {
    return failure.code() == RpcException.WRONG_CLUSTER
        || failure.getCause() instanceof ConnectException
        || failure.getCause() instanceof HttpConnectTimeoutException;
  }

  JsonNode query(String method, String request) throws RpcException {
    verifyGenesis();
    return post(method, request);
  }

  /// Like [#query], but it does not block, and a long response is a stream as soon as it begins.
  CompletableFuture<RpcResponse> forward(
      String method, String request, JsonNode id, Optional<EventLoop> loop) {
    if (needsGenesisCheck()) {
      return Futures.onVirtualThread(
              () -> {
                verifyGenesis();
                return method;
              })
          .thenCompose(_ -> forward(method, request, id, loop));
    }
    return send(method, request, MAX_BUFFERED_BYTES, loop)
        .thenCompose(response -> Futures.now(() -> classify(method, response, id)))
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    Futures.cause(failure) instanceof IOException e
                        ? asRpcException(method, e)
                        : failure));
  }

  private boolean needsGenesisCheck() {
    return !isGenesisVerified && target.genesis().isPresent();
  }

  void verifyGenesis() throws RpcException {
    if (needsGenesisCheck()) {
      String actual = post("getGenesisHash", GENESIS_REQUEST).asText("");
      if (actual.isEmpty()) {
        throw noResponse("getGenesisHash", "the result is not a hash", null);
      }
      if (!actual.equals(target.genesis().get().toString())) {
        throw new RpcException(
            "%s serves another cluster: its genesis hash is %s, expected %s"
                .formatted(url, start(actual), target.genesis().get()),
            RpcException.WRONG_CLUSTER);
      }
      isGenesisVerified = true;
    }
  }

  private JsonNode post(String method, String request) throws RpcException {
    CompletableFuture<Response> pending =
        send(method, request, ResponseBody.MAX_BYTES + 1, Optional.empty());
    try (Response response = Futures.await(pending)) {
      noteLimit(method, response);
      // The header is truncated to seconds, and is already old after a long body.
      if (response.start().length < MAX_BUFFERED_BYTES) {
        clockOffset =
            ResponseHeaders.date(response.headers())
                .map(date -> Duration.between(date.plusMillis(500), target.clock().instant()));
      }
      return result(method, response, ResponseBody.decode(response));
    } catch (IOException e) {
      throw asRpcException(method, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      boolean _ = pending.cancel(false);
      var _ = pending.thenAccept(Response::close);
      throw noResponse(method, "interrupted", e);
    }
  }

  private RpcResponse classify(String method, Response response, JsonNode id) throws IOException {
    boolean isStreamed = false;
    try {
      noteLimit(method, response);
      byte[] start = ResponseBody.start(response, MAX_PARSED_BYTES + 1);
      boolean isOk = response.status() == OK;
      if (start.length > MAX_PARSED_BYTES) {
        isStreamed = isOk && ResponseBody.beginsSuccess(mapper, start, id);
        start = isStreamed ? start : ResponseBody.start(response, MAX_BUFFERED_BYTES);
      }
      boolean isLong = start.length == MAX_BUFFERED_BYTES || response.rest().isPresent();
      isStreamed |= isOk && isLong && ResponseBody.beginsObject(start);
      return isStreamed
          ? new RpcResponse.Streamed(new ForwardedBody(response))
          : new RpcResponse.Result(result(method, response, start));
    } finally {
      if (!isStreamed) {
        response.close();
      }
    }
  }

  private void noteLimit(String method, Response response) {
    ResponseHeaders.methodLimit(response.headers())
        .ifPresent(limit -> target.limiter().onMethodLimit(method, limit));
  }

  /// Fails with an [RpcException] if a rate limit forbids the request.
  private CompletableFuture<Response> send(
      String method, String request, int bufferedBytes, Optional<EventLoop> loop) {
    Duration pause = target.limiter().remainingPause(method);
    // The server itself answers the clients of a proxy.
    if (!pause.isZero() && !isProxy()) {
      return CompletableFuture.failedFuture(rateLimited(method, pause));
    }
    Duration wait = target.limiter().tryAcquire(method, caller);
    if (!wait.isZero()) {
      return CompletableFuture.failedFuture(
          RpcException.deferred(
              "%s of %s: deferred to stay within the endpoint's rate limit".formatted(method, url),
              wait));
    }
    byte[] body = request.getBytes(StandardCharsets.UTF_8);
    return http.post(
        url.uri(),
        new Post(headers, body, timeout, bufferedBytes, target.limiter()::received),
        loop);
  }

  private RpcException asRpcException(String method, IOException failure) {
    if (failure instanceof RpcException e) {
      return e;
    }
    String reason = String.valueOf(failure.getMessage());
    return noResponse(
        method,
        reason.equals("Connection refused") ? "connection refused" : url.redact(reason),
        failure);
  }

  private JsonNode result(String method, Response response, byte[] body) throws RpcException {
    int status = response.status();
    if (status == TOO_MANY_REQUESTS || status == UNAVAILABLE) {
      Optional<Duration> pause = ResponseHeaders.retryAfter(response.headers(), target.clock());
      if (status == TOO_MANY_REQUESTS || pause.isPresent()) {
        throw backOff(method, pause.orElse(DEFAULT_PAUSE), response);
      }
    }
    if (status == Connector.PROXY_AUTHENTICATION_REQUIRED) {
      throw noResponse(method, Connector.PROXY_AUTHENTICATION_FAILED, null);
    }
    JsonNode answer;
    try {
      answer = ResponseBody.parse(body);
    } catch (StreamConstraintsException e) {
      throw noResponse(method, ResponseBody.TOO_LARGE, e);
    } catch (IOException e) {
      if (status == OK) {
        throw noResponse(method, "not JSON: " + start(body), e);
      }
      answer = mapper.missingNode();
    }
    JsonNode error = answer.path("error");
    if (error.isObject() || error.isTextual()) {
      throw errorResponse(method, error, response).withHttpStatus(status);
    }
    if (status != OK) {
      String cause =
          ResponseHeaders.proxyDetails(response.headers())
              .map(this::start)
              .orElseGet(() -> start(body));
      throw noResponse(method, "HTTP status " + status + ": " + cause, null).withHttpStatus(status);
    }
    if (!answer.has("result")) {
      throw noResponse(method, "no result: " + start(body), null);
    }
    return answer.get("result");
  }

  private RpcException noResponse(String method, String reason, @Nullable Throwable cause) {
    return new RpcException(method + " of " + url + ": " + reason, reason, cause);
  }

  /// Converts a JSON-RPC error. Some providers send the error, or its code, as a string.
  private RpcException errorResponse(String method, JsonNode error, Response response) {
    String message = error.isTextual() ? error.textValue() : error.path("message").asText();
    int code = error.path("code").asInt();
    if (Math.abs(code) % 1_000 == TOO_MANY_REQUESTS) { // 429, -32429
      return backOff(method, DEFAULT_PAUSE, response);
    }
    JsonNode data = error.path("data");
    return new RpcException(
        "%s of %s: error %d: %s".formatted(method, url, code, start(message)),
        code,
        url.redact(message),
        data.isMissingNode() ? "" : url.redact(data.toString()));
  }

  private RpcException backOff(String method, Duration pause, Response response) {
    Duration capped = pause.compareTo(MAX_PAUSE) > 0 ? MAX_PAUSE : pause;
    if (!isProxy() && response.status() == UNAVAILABLE) {
      target.limiter().pauseAll(capped);
    } else if (!isProxy()) {
      target.limiter().pause(method, capped, ResponseHeaders.isMethodExhausted(response.headers()));
    }
    return rateLimited(method, capped);
  }

  private RpcException rateLimited(String method, Duration pause) {
    return new RpcException(
        "%s of %s: rate limited (HTTP status 429); retrying in %d ms"
            .formatted(method, url, pause.toMillis()),
        pause);
  }

  private String start(byte[] body) {
    return start(
        new String(body, 0, Math.min(body.length, MAX_BUFFERED_BYTES), StandardCharsets.UTF_8));
  }

  private String start(String quoted) {
    // A gateway's error page is reduced to its text.
    String plain =
        quoted.stripLeading().startsWith("<") ? quoted.replaceAll("<[^<>]*>", " ") : quoted;
    String text = url.redact(plain.isBlank() ? quoted : plain).replaceAll("\\s+", " ").strip();
    return text.length() <= MAX_EXCERPT_LENGTH
        ? text
        : text.substring(0, MAX_EXCERPT_LENGTH) + "...";
  }
}
