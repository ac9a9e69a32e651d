package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.vexor.serve.stream.grpc.GrpcClient;

/// Connects to the streams of a node over loopback, with a real gRPC and a real HTTP client. They
/// apply no backpressure.
final class SocketTransport implements StreamTransport, AutoCloseable {
  private final GrpcClient grpc;
  private final HttpClient http = HttpClient.newHttpClient();
  private final URI eventsUri;

  SocketTransport(InetSocketAddress grpcAddress, URI eventsUri) {
    grpc = new GrpcClient(grpcAddress);
    this.eventsUri = eventsUri;
  }

  /// Hands responses from a client's thread to the thread that polls.
  private static final class Inbox<T> {
    private final Queue<T> responses = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Status> finalStatus = new CompletableFuture<>();
    private final CountDownLatch firstResponse = new CountDownLatch(1);

    void add(T response) {
      responses.add(response);
      firstResponse.countDown();
    }

    void end(Status status) {
      finalStatus.complete(status);
      firstResponse.countDown();
    }

    Optional<Status> drain(Consumer<T> receiver) {
      // The status is read first, so that no response before it stays in the queue.
      Optional<Status> status = Optional.ofNullable(finalStatus.getNow(null));
      for (T response = responses.poll(); response != null; response = responses.poll()) {
        receiver.accept(response);
      }
      return status;
    }

    void awaitFirstResponse() {
      try {
        assertTrue(firstResponse.await(1, TimeUnit.MINUTES), "no response within a minute");
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }
  }

  /// Starts a call whose first request has a `ping`. Its pong shows that the node has applied it.
  @Override
  @SuppressWarnings("unchecked") // all requests and responses are protobuf messages
  public Call call(MethodDescriptor<?, ?> method, Consumer<byte[]> receiver) {
    var inbox = new Inbox<byte[]>();
    ClientCall<Message, Message> call =
        grpc.channel().newCall((MethodDescriptor<Message, Message>) method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Message response) {
            inbox.add(response.toByteArray());
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            inbox.end(status);
          }
        },
        new Metadata());
    call.request(Integer.MAX_VALUE);
    return new Call() {
      @Override
      public void send(Message request) {
        call.sendMessage(request);
        inbox.awaitFirstResponse();
      }

      @Override
      public Optional<Status> poll(boolean isStalled) {
        return inbox.drain(receiver);
      }

      @Override
      public void close() {
        call.cancel("the client disconnects", null);
      }
    };
  }

  @Override
  public Connection events(long lastEventId, Consumer<String> receiver) {
    var inbox = new Inbox<String>();
    var request =
        HttpRequest.newBuilder(eventsUri).header("Last-Event-ID", Long.toString(lastEventId));
    var response =
        http.sendAsync(
            request.build(),
            _ ->
                HttpResponse.BodySubscribers.fromLineSubscriber(
                    new EventSubscriber(inbox), _ -> "", StandardCharsets.UTF_8, "\n\n"));
    var _ = response.whenComplete((_, _) -> inbox.end(Status.OK));
    return new Connection() {
      @Override
      public Optional<Status> poll(boolean isStalled) {
        return inbox.drain(receiver);
      }

      @Override
      public void close() {
        response.cancel(true);
      }
    };
  }

  private record EventSubscriber(Inbox<String> inbox) implements Flow.Subscriber<String> {
    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(String event) {
      inbox.add(event);
    }

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onComplete() {}
  }

  @Override
  public void close() {
    http.shutdownNow();
    grpc.close();
  }
}
