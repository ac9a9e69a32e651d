package org.vexor.serve.rpc;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.vexor.solana.rpc.RpcException;

/// Takes a request or a batch apart and puts the answers together (JSON-RPC 2.0). Any thread.
final class RpcDispatcher {
  /// Calls in one batch; SDKs send some dozens.
  static final int MOST_IN_BATCH = 100;

  private static final int DEEPEST = 32;

  private final JsonMapper mapper =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxNestingDepth(DEEPEST).build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  /// Who answers a method.
  @FunctionalInterface
  interface Methods {
    /// Does it.
    ///
    /// @throws RpcParams.Invalid when the caller gave something wrong
    /// @throws IOException when a node behind this one does not answer
    RpcAnswer call(String method, RpcParams params) throws RpcParams.Invalid, IOException;
  }

  /// What to answer with.
  ///
  /// @param text empty when the request wants no answer
  /// @param retryAfter seconds, when a node behind had too many requests and nothing was done
  record Reply(Optional<String> text, OptionalLong retryAfter) {}

  /// The text to answer with; empty when the request wants no answer.
  Optional<String> answer(byte[] request, Methods methods) {
    return reply(request, methods).text();
  }

  Reply reply(byte[] request, Methods methods) {
    JsonNode root;
    try {
      root = mapper.readTree(request);
    } catch (JacksonException e) {
      return fault(RpcAnswer.PARSE_ERROR, "Parse error");
    } catch (IOException e) {
      throw new IllegalStateException("cannot read the request buffer", e);
    }
    if (!root.isArray()) {
      return one(root, methods);
    }
    if (root.isEmpty() || root.size() > MOST_IN_BATCH) {
      return fault(
          RpcAnswer.INVALID_REQUEST,
          "a batch must have 1 to " + MOST_IN_BATCH + " requests, got " + root.size());
    }
    List<String> answers = new ArrayList<>();
    OptionalLong retryAfter = OptionalLong.empty();
    int refused = 0;
    for (JsonNode call : root) {
      Reply reply = one(call, methods);
      reply.text().ifPresent(answers::add);
      if (reply.retryAfter().isPresent()) {
        retryAfter = reply.retryAfter();
        refused++;
      }
    }
    return new Reply(
        answers.isEmpty() ? Optional.empty() : Optional.of("[" + String.join(",", answers) + "]"),
        refused == answers.size() ? retryAfter : OptionalLong.empty());
  }

  private static Reply fault(int code, String message) {
    return reply(RpcAnswer.refused(code, message), NullNode.instance);
  }

  private static Reply reply(RpcAnswer answer, JsonNode id) {
    return new Reply(Optional.of(answer.response(id).toString()), answer.retryAfter());
  }

  /// A notification (JSON-RPC 2.0 §4.1) wants no answer, and no method here does something for one.
  private static Reply one(JsonNode call, Methods methods) {
    JsonNode id = call.path("id");
    boolean isIdentified = id.isTextual() || id.isNumber() || id.isNull();
    if (!call.path("method").isTextual()) {
      return reply(
          RpcAnswer.refused(RpcAnswer.INVALID_REQUEST, "Invalid request"),
          isIdentified ? id : NullNode.instance);
    }
    return isIdentified
        ? reply(call(call.path("method").textValue(), call.path("params"), methods), id)
        : new Reply(Optional.empty(), OptionalLong.empty());
  }

  private static RpcAnswer call(String method, JsonNode params, Methods methods) {
    try {
      return methods.call(method, new RpcParams(params));
    } catch (RpcParams.Invalid e) {
      return e.answer();
    } catch (RpcException e) {
      return RpcAnswer.behind(e);
    } catch (IOException e) {
      return RpcAnswer.refused(RpcAnswer.INTERNAL, String.valueOf(e.getMessage()));
    }
  }
}
