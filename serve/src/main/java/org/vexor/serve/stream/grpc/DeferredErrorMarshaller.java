package org.vexor.serve.stream.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Supplier;

/// A request marshaller that defers a parse failure: it returns a supplier, which either returns
/// the request or throws an `INVALID_ARGUMENT` status. The call's handler can then refuse the
/// request. If the marshaller itself threw, grpc-java would log a stack trace and report `UNKNOWN`,
/// which clients retry.
///
/// @param parser the marshaller that parses the request
/// @param maxBytes the maximum size of a request
record DeferredErrorMarshaller<R>(MethodDescriptor.Marshaller<R> parser, int maxBytes)
    implements MethodDescriptor.Marshaller<Supplier<R>> {
  @Override
  public InputStream stream(Supplier<R> request) {
    return parser.stream(request.get());
  }

  @Override
  public Supplier<R> parse(InputStream in) {
    try {
      byte[] bytes = in.readNBytes(maxBytes + 1);
      if (bytes.length > maxBytes) {
        return failingSupplier(
            Status.INVALID_ARGUMENT,
            "the request exceeds " + maxBytes + " bytes (--grpc-max-request)");
      }
      R request = parser.parse(new ByteArrayInputStream(bytes));
      return () -> request;
    } catch (IOException | StatusRuntimeException _) {
      return failingSupplier(
          Status.INVALID_ARGUMENT, "the request is not a valid protobuf message");
    }
  }

  private Supplier<R> failingSupplier(Status status, String reason) {
    return () -> {
      throw status.withDescription(reason).asRuntimeException();
    };
  }
}
