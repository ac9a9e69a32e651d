package org.vexor.serve.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.io.ByteArrayInputStream;
import java.io.SequenceInputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.vexor.serve.http.HttpCall;
import org.vexor.serve.http.Responder;
import org.vexor.serve.http.ServerResponse;
import org.vexor.solana.http.BodySource;
import org.vexor.solana.http.Futures;
import org.vexor.solana.http.Response;
import org.vexor.solana.rpc.ForwardedBody;

/// Answers JSON-RPC over HTTP. Thread-safe.
record PostResponder(RpcDispatcher dispatcher, RpcMethods methods) implements Responder {
  private static final String JSON = "application/json";

  /// An `Accept-Encoding` that lists gzip with a weight above 0 (RFC 9110 §12.5.3).
  private static final Pattern ACCEPTS_GZIP =
      Pattern.compile("(?i)(^|,) *gzip *($|,|; *q=(1|0\\.0*[1-9]))");

  @Override
  public ServerResponse respond(HttpCall call) {
    return toResponse(dispatcher.reply(call.body(), methods, call.peer()));
  }

  @Override
  public Optional<CompletableFuture<ServerResponse>> respondOnLoop(HttpCall call, EventLoop loop) {
    return dispatcher
        .startOnLoop(call.body(), methods, call.peer(), loop)
        .map(started -> started.outcome().thenCompose(outcome -> respond(call, started, outcome)));
  }

  private static CompletableFuture<ServerResponse> respond(
      HttpCall call, RpcDispatcher.StartedCall started, RpcOutcome outcome) {
    if (!(outcome instanceof RpcOutcome.Streamed streamed)) {
      return CompletableFuture.completedFuture(toResponse(started.reply(outcome)));
    }
    if (streamed.body() instanceof ForwardedBody body
        && (!body.isCompressed() || acceptsGzip(call))) {
      ServerResponse response = RpcServer.withCors(passOn(body.response(), started.release()));
      return CompletableFuture.completedFuture(
          body.isCompressed() ? response.withHeader("Content-Encoding", "gzip") : response);
    }
    return Futures.onVirtualThread(() -> toResponse(started.reply(outcome)));
  }

  private static boolean acceptsGzip(HttpCall call) {
    return call.header("Accept-Encoding").filter(ACCEPTS_GZIP.asPredicate()).isPresent();
  }

  /// @param release runs when the upstream response has ended
  private static ServerResponse passOn(Response upstream, Runnable release) {
    if (upstream.rest().isEmpty()) {
      release.run();
      return ServerResponse.of(JSON, upstream.start());
    }
    BodySource rest = upstream.rest().get();
    return ServerResponse.streamed(
        JSON,
        upstream.start(),
        new BodySource() {
          @Override
          public CompletableFuture<ByteBuf> next() {
            return rest.next();
          }

          @Override
          public void close() {
            release.run();
            rest.close();
          }
        });
  }

  private static ServerResponse toResponse(RpcDispatcher.Reply reply) {
    if (reply.rest().isPresent()) {
      var start = new ByteArrayInputStream(reply.start());
      return RpcServer.withCors(
          ServerResponse.streamed(JSON, new SequenceInputStream(start, reply.rest().get())));
    }
    ServerResponse response = RpcServer.withCors(ServerResponse.of(JSON, reply.start()));
    return reply.retryAfter().isEmpty()
        ? response
        : response
            .withStatus(429)
            .withHeader("Retry-After", Long.toString(reply.retryAfter().getAsLong()));
  }
}
