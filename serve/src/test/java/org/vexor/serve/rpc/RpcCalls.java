package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.vexor.serve.http.Refusals;

/// Runs JSON-RPC requests through an [RpcDispatcher], without a server.
public final class RpcCalls {
  private static final JsonMapper JSON = new JsonMapper();

  private final RpcDispatcher dispatcher = new RpcDispatcher(new Refusals());
  private final RpcMethods methods;

  public RpcCalls(RpcMethods methods) {
    this.methods = methods;
  }

  /// Parses JSON in which single quotes stand for double quotes.
  public static JsonNode json(String text) {
    return parse(text.replace('\'', '"'));
  }

  private static JsonNode parse(String text) {
    try {
      return JSON.readTree(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the response to a request; JSON null if there is none.
  public JsonNode dispatch(String request) {
    byte[] bytes = request.getBytes(StandardCharsets.UTF_8);
    return dispatchAtOnce(request)
        .orElseGet(() -> parse(dispatcher.executeToString(bytes, methods).orElse("null")));
  }

  /// Returns the response that the HTTP server would give on its event loop, if any.
  public Optional<JsonNode> dispatchAtOnce(String request) {
    return dispatcher
        .startOnLoop(
            request.getBytes(StandardCharsets.UTF_8),
            new SendingOnly(methods),
            Optional.empty(),
            new EmbeddedChannel().eventLoop())
        .map(call -> call.reply(call.outcome().resultNow()))
        .map(reply -> parse(new String(reply.start(), StandardCharsets.UTF_8)));
  }

  /// Leaves forwarded calls to a thread, since an embedded event loop has no sockets.
  private record SendingOnly(RpcMethods methods) implements RpcMethods {
    @Override
    public RpcOutcome call(String method, RpcParams params) throws RpcParams.Invalid, IOException {
      return methods.call(method, params);
    }

    @Override
    public Optional<Completion> sendAtOnce(RpcParams params) {
      return methods.sendAtOnce(params);
    }
  }

  /// Returns the response to a call with ID 7.
  ///
  /// @param params as for [#json]
  public JsonNode call(String method, String params) {
    return dispatch(
        json("{'jsonrpc':'2.0','id':7,'method':'%s','params':%s}".formatted(method, params))
            .toString());
  }
}
