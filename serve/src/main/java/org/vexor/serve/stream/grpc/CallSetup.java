package org.vexor.serve.stream.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Optional;
import org.vexor.serve.stream.access.AccessControl;

/// Authenticates a call and selects the compression of its responses.
record CallSetup(AccessControl access) implements ServerInterceptor {
  static final Context.Key<AccessControl.Client> CLIENT = Context.key("client");
  private static final Metadata.Key<String> TOKEN = header("x-token");
  private static final Metadata.Key<String> ENCODING = header("grpc-encoding");
  private static final Metadata.Key<String> ACCEPT_ENCODING = header("grpc-accept-encoding");

  static Metadata.Key<String> header(String name) {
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
    // Most libraries advertise gzip unasked, and it costs far more CPU than the message itself.
    if ("gzip".equals(headers.get(ENCODING))) {
      call.setCompression("gzip");
    } else if (String.valueOf(headers.get(ACCEPT_ENCODING)).contains(ZstdCodec.NAME)) {
      call.setCompression(ZstdCodec.NAME);
    }
    return Contexts.interceptCall(
        Context.current().withValue(CLIENT, client.get()), call, headers, next);
  }

  static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, Status status) {
    call.close(status, new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
