package org.vexor.serve.simulation;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.vexor.serve.stream.SimulatedStreams;
import org.vexor.serve.stream.grpc.Encoded;

/// Calls the handlers of [SimulatedStreams] directly, without sockets or threads.
record InProcessTransport(SimulatedStreams streams) implements StreamTransport {
  @Override
  @SuppressWarnings("unchecked") // the stream service registers every handler with these types
  public Call call(MethodDescriptor<?, ?> method, Consumer<byte[]> receiver) {
    var serverCall = new DirectCall((MethodDescriptor<Supplier<?>, Encoded>) method);
    ServerCall.Listener<Supplier<?>> listener =
        ((ServerCallHandler<Supplier<?>, Encoded>) streams.handler(method))
            .startCall(serverCall, new Metadata());
    return new Call() {
      @Override
      public void send(Message request) {
        streams.runBlocking(() -> listener.onMessage(() -> request));
      }

      @Override
      public Optional<Status> poll(boolean isStalled) {
        boolean hasStallEnded = serverCall.isStalled && !isStalled;
        serverCall.isStalled = isStalled;
        if (hasStallEnded) {
          listener.onReady();
        }
        while (!serverCall.responses.isEmpty()) {
          receiver.accept(serverCall.responses.remove());
        }
        return serverCall.finalStatus;
      }

      @Override
      public void close() {
        serverCall.isCancelled = true;
        listener.onCancel();
      }
    };
  }

  @Override
  public Connection events(long lastEventId, Consumer<String> receiver) {
    var channel = new EmbeddedChannel();
    channel.pipeline().addLast(streams.sse().connection(channel));
    var request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/entries");
    request.headers().set("Last-Event-ID", lastEventId);
    channel.writeInbound(request);
    return new Connection() {
      @Override
      public Optional<Status> poll(boolean isStalled) {
        if (channel.isActive()) {
          channel.unsafe().outboundBuffer().setUserDefinedWritability(1, !isStalled);
        }
        channel.runPendingTasks();
        while (!channel.outboundMessages().isEmpty()) {
          if (channel.readOutbound() instanceof HttpContent content) {
            String event = content.content().toString(StandardCharsets.US_ASCII);
            content.release();
            receiver.accept(event);
          }
        }
        return channel.isActive() ? Optional.empty() : Optional.of(Status.OK);
      }

      @Override
      public void close() {
        channel.finishAndReleaseAll();
      }
    };
  }

  private static final class DirectCall extends ServerCall<Supplier<?>, Encoded> {
    final MethodDescriptor<Supplier<?>, Encoded> method;
    final ArrayDeque<byte[]> responses = new ArrayDeque<>();
    Optional<Status> finalStatus = Optional.empty();
    boolean isStalled;
    boolean isCancelled;

    DirectCall(MethodDescriptor<Supplier<?>, Encoded> method) {
      this.method = method;
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(Encoded message) {
      responses.add(message.toByteArray());
    }

    @Override
    public void close(Status status, Metadata trailers) {
      finalStatus = Optional.of(status);
    }

    @Override
    public boolean isReady() {
      return !isStalled;
    }

    @Override
    public boolean isCancelled() {
      return isCancelled;
    }

    @Override
    public MethodDescriptor<Supplier<?>, Encoded> getMethodDescriptor() {
      return method;
    }
  }
}
