package org.vexor.solana.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The node refused, answered with something else than JSON-RPC, or could not be reached.
public final class RpcException extends IOException {
  private static final long serialVersionUID = 2L;

  /// The code where there was no answer of JSON-RPC at all.
  public static final int NO_ANSWER = 0;

  /// The code for a method that the node does not have (JSON-RPC 2.0 §5.1).
  public static final int METHOD_NOT_FOUND = -32601;

  /// The code for a node that has not reached the `minContextSlot` of a request.
  public static final int MIN_CONTEXT_SLOT_NOT_REACHED = -32016;

  /// The code for a node whose genesis hash is not the expected one. Set by the client.
  public static final int WRONG_CLUSTER = Integer.MIN_VALUE;

  private final int code;
  private final String said;
  private final String data;
  private final Duration retryAfter;

  public RpcException(String message, int code) {
    this(message, code, message, "");
  }

  public RpcException(String message, @Nullable Throwable cause) {
    super(message, cause);
    this.code = NO_ANSWER;
    this.said = message;
    this.data = "";
    this.retryAfter = Duration.ZERO;
  }

  /// No answer that could be read.
  ///
  /// @param said why, without who was asked
  RpcException(String message, String said, @Nullable Throwable cause) {
    super(message, cause);
    this.code = NO_ANSWER;
    this.said = said;
    this.data = "";
    this.retryAfter = Duration.ZERO;
  }

  /// An error of the node's own.
  ///
  /// @param said its message, word for word
  /// @param data JSON of what it added; empty for nothing
  RpcException(String message, int code, String said, String data) {
    super(message);
    this.code = code;
    this.said = said;
    this.data = data;
    this.retryAfter = Duration.ZERO;
  }

  /// An error as a node answered it.
  ///
  /// @param who for people: the address without its secrets
  /// @param error the object `error` of the answer
  public static RpcException of(String who, JsonNode error) {
    String said = error.path("message").asText("no reason given");
    JsonNode data = error.path("data");
    return new RpcException(
        who + ": " + said,
        error.path("code").asInt(),
        said,
        data.isMissingNode() ? "" : data.toString());
  }

  /// The node wants to be left alone.
  RpcException(String message, Duration retryAfter) {
    super(message);
    this.code = NO_ANSWER;
    this.said = "too many requests";
    this.data = "";
    this.retryAfter = retryAfter;
  }

  /// The `code` of the node's error (JSON-RPC 2.0 §5.1), or [#NO_ANSWER].
  public int code() {
    return code;
  }

  /// The node's own message, or why there was none, without who was asked for what.
  public String said() {
    return said;
  }

  /// JSON of the `data` that the node added to its error.
  public Optional<String> data() {
    return data.isEmpty() ? Optional.empty() : Optional.of(data);
  }

  /// For how long the node is not to be asked, as it had too many requests (HTTP 429).
  public Optional<Duration> retryAfter() {
    return retryAfter.isZero() ? Optional.empty() : Optional.of(retryAfter);
  }
}
