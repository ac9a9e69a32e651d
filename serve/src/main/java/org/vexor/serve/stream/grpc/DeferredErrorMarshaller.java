package org.vexor.serve.stream.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Supplier;

/// A request marshaller that defers parsing: it returns a supplier, which either returns the
/// request or throws an `INVALID_ARGUMENT` status. The call's handler can then refuse the request.
/// If the marshaller itself threw, grpc-java would log a stack trace and report `UNKNOWN`, which
/// clients retry. Call the supplier once, within `onMessage`, after which grpc-java closes the
/// input.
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
    return () -> {
      try {
        byte[] bytes = in.readNBytes(maxBytes + 1);
        if (bytes.length <= maxBytes) {
          return parser.parse(new ByteArrayInputStream(bytes));
        }
      } catch (IOException | StatusRuntimeException _) {
        throw invalid("the request is not a valid protobuf message");
      }
      throw invalid("the request exceeds " + maxBytes + " bytes (--grpc-max-request)");
    };
  }

  private static StatusRuntimeException invalid(String reason) {
    return Status.INVALID_ARGUMENT.withDescription(reason).asRuntimeException();
  }
}
