package org.vexor.serve.stream.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.vexor.serve.stream.access.AccessControl;

/// A gRPC interceptor that authenticates a call and selects the compression of its responses.
///
/// @param compression whether responses may be compressed
public record CallSetup(AccessControl access, boolean compression) implements ServerInterceptor {
  /// The context key of the call's authenticated client.
  static final Context.Key<AccessControl.Client> CLIENT = Context.key("client");

  /// The context key of the name of the response compression codec, which is empty without
  /// compression.
  static final Context.Key<Optional<String>> RESPONSE_ENCODING = Context.key("encoding");

  /// The context key of a task that resets the call's HTTP/2 stream.
  static final Context.Key<Runnable> RESET_STREAM = Context.keyWithDefault("reset", () -> {});

  private static final Context.Key<Metadata> HEADERS =
      Context.keyWithDefault("headers", new Metadata());

  private static final Metadata.Key<String> TOKEN = headerKey("x-token");
  private static final Metadata.Key<String> ENCODING = headerKey("grpc-encoding");
  private static final Metadata.Key<String> ACCEPT_ENCODING = headerKey("grpc-accept-encoding");

  /// A request header of the call that the current thread handles; empty if the call lacks it.
  public static String header(String name) {
    return Objects.requireNonNullElse(HEADERS.get().get(headerKey(name)), "");
  }

  static Metadata.Key<String> headerKey(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Optional<AccessControl.Client> client =
        access.authenticate(Optional.ofNullable(headers.get(TOKEN)));
    if (client.isEmpty()) {
      return refuse(call, Status.UNAUTHENTICATED.withDescription("missing or invalid x-token"));
    }
    Optional<String> encoding = selectEncoding(headers).filter(_ -> compression);
    encoding.ifPresent(call::setCompression);
    return Contexts.interceptCall(
        Context.current()
            .withValues(CLIENT, client.get(), RESPONSE_ENCODING, encoding)
            .withValue(HEADERS, headers),
        call,
        headers,
        next);
  }

  /// Selects the response encoding. It is gzip only if the request itself is compressed with gzip,
  /// because most client libraries advertise gzip by default, and gzip costs far more CPU time than
  /// producing the message. Otherwise it is zstd if the client accepts zstd, and empty if it does
  /// not.
  private static Optional<String> selectEncoding(Metadata headers) {
    if ("gzip".equals(headers.get(ENCODING))) {
      return Optional.of("gzip");
    }
    return Optional.of(ZstdCodec.NAME)
        .filter(_ -> ZstdCodec.IS_AVAILABLE)
        .filter(String.valueOf(headers.get(ACCEPT_ENCODING))::contains);
  }

  /// Puts the [#RESET_STREAM] task into each call's context. grpc-java resets a stream only when a
  /// parent of the call's context times out, so the task cancels a parent context with a timeout
  /// exception.
  static final class ResetTracerFactory extends ServerStreamTracer.Factory {
    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
      return new ServerStreamTracer() {
        @Override
        public Context filterContext(Context context) {
          Context.CancellableContext parent = context.withCancellation();
          return parent.withValue(
              RESET_STREAM,
              () -> parent.cancel(new TimeoutException("the final status was not read")));
        }
      };
    }
  }

  /// Closes a call with `status`, and returns a listener that ignores the call's events.
  static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, Status status) {
    call.close(status, new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
