package org.vexor.serve.rpc.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.vexor.runtime.health.Problem;
import org.vexor.serve.rpc.NodeJson;
import org.vexor.serve.rpc.RpcMethods;
import org.vexor.serve.rpc.RpcNode;
import org.vexor.serve.rpc.RpcOutcome;
import org.vexor.serve.rpc.RpcParams;
import org.vexor.serve.rpc.SendTransactionMethod;
import org.vexor.solana.Pubkey;
import org.vexor.solana.rpc.RankMapRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.RpcResponse;

/// The JSON-RPC methods of the proxy. It forwards every call to the upstream node unchanged, unless
/// the local node adds something and the proxy recognizes the whole request. Thread-safe.
final class ProxyMethods implements RpcMethods {
  /// The timeout of a forwarded call. It is below the 120 s after which the HTTP server closes an
  /// idle connection, so that the client receives the error.
  private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(100);

  /// The timeout of the calls for a blockhash, a preflight check or a health check, which are
  /// cheap.
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(10);

  /// Matches the methods with which providers send transactions, such as `sendBundle` and
  /// `qn_sendSmartTransaction`. Agave has none besides `sendTransaction`.
  private static final Pattern SENDING_METHOD = Pattern.compile("(?i)send|submit|broadcast");

  private static final String GET_BLOCKHASH = "getLatestBlockhash";

  private final LocalNode node;
  private final RpcClient forwarding;
  private final RpcClient checking;
  private final SendTransactionMethod sendTransaction;
  private final PreflightCalls preflight;

  /// The results of `getLatestBlockhash` stand for those of all forwarded calls: every payment
  /// begins with it, and unlike other methods it costs the same for any parameters.
  private final OnDemandJob blockhashes;

  /// What the local node adds to the upstream node. Thread-safe.
  interface LocalNode extends SendTransactionMethod.Sender {
    /// Whether some leaders must not receive transactions. The upstream node knows no such rule.
    boolean restrictsLeaders();

    /// Whether an event loop may call [#submit].
    boolean canSubmitAtOnce();

    /// Why transactions cannot be sent or confirmed now; empty if they can.
    Optional<String> problem();

    Pubkey identity();

    /// The nodes in gossip, this one included.
    List<RpcNode> clusterNodes();
  }

  /// Creates the methods.
  ///
  /// @param upstream remains the caller's to close
  ProxyMethods(LocalNode node, RpcClient upstream, LongSupplier clockNs) {
    this.node = node;
    forwarding = upstream.forProxy(FORWARD_TIMEOUT);
    checking = upstream.forProxy(CHECK_TIMEOUT);
    preflight = new PreflightCalls(checking, clockNs);
    blockhashes =
        new OnDemandJob(
            "no blockhash forwarded", "check the RPC node (--rpc), and its rate limit", clockNs);
    sendTransaction = new SendTransactionMethod(preflight, node);
  }

  @Override
  public RpcOutcome call(String method, RpcParams params) throws RpcParams.Invalid, IOException {
    Optional<Completion> special = specialCall(method, params);
    return special.isPresent() ? special.get().run() : forward(method, params);
  }

  @Override
  public Optional<LoopCall> onLoop(String method, RpcParams params) {
    return specialCall(method, params).isPresent()
        ? Optional.empty()
        : Optional.of(
            loop ->
                startForwarding(method, params, Optional.of(loop))
                    .thenApply(ProxyMethods::outcome));
  }

  /// Returns a call that is not simply forwarded.
  private Optional<Completion> specialCall(String method, RpcParams params) {
    return switch (method) {
      case "sendTransaction" -> Optional.of(() -> prepare(method, params).run());
      case String name when name.equals("getHealth") && params.isEmpty() ->
          Optional.of(this::health);
      case String name when name.equals("getIdentity") && params.isEmpty() ->
          Optional.of(
              () ->
                  new RpcOutcome.Result(
                      JsonNodeFactory.instance
                          .objectNode()
                          .put("identity", node.identity().toString())));
      case String name when name.equals("getClusterNodes") && params.isEmpty() ->
          Optional.of(() -> new RpcOutcome.Result(NodeJson.of(node.clusterNodes())));
      case RankMapRpc.METHOD ->
          Optional.of(() -> forwardRenamed(method, RankMapRpc.LEGACY_METHOD, params));
      case RankMapRpc.LEGACY_METHOD ->
          Optional.of(() -> forwardRenamed(method, RankMapRpc.METHOD, params));
      case String name when node.restrictsLeaders() && SENDING_METHOD.matcher(name).find() ->
          Optional.of(
              () -> {
                throw new RpcParams.Invalid(
                    "Invalid params: this proxy has a leader list, which the upstream node would ignore; use sendTransaction");
              });
      default -> Optional.empty();
    };
  }

  @Override
  public boolean buildsLargeResponse(String method) {
    return method.equals("getClusterNodes");
  }

  private RpcOutcome forward(String method, RpcParams params) throws IOException {
    return outcome(RpcClient.await(startForwarding(method, params, Optional.empty())));
  }

  private CompletableFuture<RpcResponse> startForwarding(
      String method, RpcParams params, Optional<EventLoop> loop) {
    return method.equals(GET_BLOCKHASH)
        ? blockhashes.watch(checking.forward(method, params.list(), params.id(), loop))
        : forwarding.forward(method, params.list(), params.id(), loop);
  }

  private static RpcOutcome outcome(RpcResponse response) {
    return switch (response) {
      case RpcResponse.Result(JsonNode value) -> new RpcOutcome.Result(value);
      case RpcResponse.Streamed(InputStream body) -> new RpcOutcome.Streamed(body);
    };
  }

  /// Forwards a call of a method that has another name in some versions of Agave.
  private RpcOutcome forwardRenamed(String method, String otherName, RpcParams params)
      throws IOException {
    Optional<RpcOutcome> outcome = forwardIfSupported(method, params);
    return outcome.isPresent() ? outcome.get() : forward(otherName, params);
  }

  private Optional<RpcOutcome> forwardIfSupported(String method, RpcParams params)
      throws IOException {
    try {
      return Optional.of(forward(method, params));
    } catch (RpcException e) {
      if (e.code() != RpcException.METHOD_NOT_FOUND) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /// Checks a transaction, or leaves a request that the proxy does not recognize to the upstream
  /// node. That node sends to any leader, so it is not used while leaders are restricted.
  @Override
  public Completion prepare(String method, RpcParams params) throws RpcParams.Invalid, IOException {
    try {
      Optional<String> unknownOption = SendTransactionMethod.unknownOption(params);
      if (unknownOption.isPresent()) {
        throw new RpcParams.Unrecognized(
            "Invalid params: this proxy does not support the option " + unknownOption.get());
      }
      return sendTransaction.prepare(params);
    } catch (RpcParams.Unrecognized e) {
      if (node.restrictsLeaders()) {
        throw e;
      }
      return () -> forwardIfSupported(method, params).orElseThrow(() -> e);
    }
  }

  @Override
  public Optional<Completion> sendAtOnce(RpcParams params) {
    return node.canSubmitAtOnce() ? sendTransaction.prepareAtOnce(params) : Optional.empty();
  }

  /// Reports the upstream node's error if it is unhealthy, and otherwise the local node's health.
  private RpcOutcome health() throws RpcException {
    try {
      var _ = checking.call("getHealth");
    } catch (RpcException e) {
      if (e.code() == RpcException.NO_RESPONSE && e.retryAfter().isEmpty()) {
        return unhealthy("the upstream RPC node is unavailable: " + e.detail());
      }
      // Some providers do not offer getHealth; their response shows that they are up.
      if (e.code() != RpcException.METHOD_NOT_FOUND) {
        throw e;
      }
    }
    return node.problem()
        .or(() -> problem().map(Problem::reason))
        .map(ProxyMethods::unhealthy)
        .orElseGet(() -> RpcOutcome.of("ok"));
  }

  /// Why the upstream calls that a payment needs fail; empty if they do not.
  Optional<Problem> problem() {
    return preflight.problem().or(blockhashes::problem);
  }

  /// Repeats those calls after a failure. It blocks.
  void probe() {
    preflight.probe();
    blockhashes.probe(() -> checking.call(GET_BLOCKHASH));
  }

  private static RpcOutcome unhealthy(String reason) {
    return RpcOutcome.error(RpcOutcome.NODE_UNHEALTHY, "Node is unhealthy: " + reason);
  }
}
