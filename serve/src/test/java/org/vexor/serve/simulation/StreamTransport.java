package org.vexor.serve.simulation;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Optional;
import java.util.function.Consumer;

/// Connects a [SimulatedClient] to the streams of one node. Responses reach the client on the
/// thread that drives the test.
interface StreamTransport {
  /// An open gRPC call or connection for server-sent events.
  interface Connection {
    /// Passes the responses that have arrived to the client.
    ///
    /// @param isStalled whether the client applies backpressure instead
    /// @return the final status, once the node has ended the connection
    Optional<Status> poll(boolean isStalled);

    void close();
  }

  /// An open gRPC call.
  interface Call extends Connection {
    /// Sends a request. The node has applied a call's first request when this returns.
    void send(Message request);
  }

  /// Starts a gRPC call, whose responses go to `receiver` in serialized form.
  Call call(MethodDescriptor<?, ?> method, Consumer<byte[]> receiver);

  /// Requests the server-sent events, which go to `receiver` one by one.
  Connection events(long lastEventId, Consumer<String> receiver);
}
