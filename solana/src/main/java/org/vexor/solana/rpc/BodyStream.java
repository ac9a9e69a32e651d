package org.vexor.solana.rpc;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/// An HTTP response body as an input stream with backpressure and a read timeout, which the JDK's
/// `BodySubscribers.ofInputStream` lacks. Not thread-safe.
final class BodyStream extends InputStream implements HttpResponse.BodySubscriber<InputStream> {
  private final Duration timeout;
  private final LongConsumer received;

  /// Holds at most one requested item and the end of the body.
  private final BlockingQueue<Item> items = new LinkedBlockingQueue<>();

  private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
  private final Deque<ByteBuffer> buffers = new ArrayDeque<>();
  private boolean isEnded;
  private boolean isTotalTimeLimited = true;

  /// When the response headers arrived.
  private volatile long startNs;

  private sealed interface Item {}

  private record Data(List<ByteBuffer> buffers) implements Item {}

  private record End(Optional<Throwable> failure) implements Item {}

  /// @param received called with the size of each part of the body
  BodyStream(Duration timeout, LongConsumer received) {
    this.timeout = timeout;
    this.received = received;
  }

  @Override
  public CompletionStage<InputStream> getBody() {
    startNs = System.nanoTime();
    return CompletableFuture.completedStage(this);
  }

  @Override
  public void onSubscribe(Flow.Subscription value) {
    subscription.complete(value);
    value.request(1);
  }

  @Override
  public void onNext(List<ByteBuffer> data) {
    items.add(new Data(data));
  }

  @Override
  public void onError(Throwable cause) {
    items.add(new End(Optional.of(cause)));
  }

  @Override
  public void onComplete() {
    items.add(new End(Optional.empty()));
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    while (length > 0 && !isEnded) {
      ByteBuffer first = buffers.peekFirst();
      if (first == null) {
        awaitItem();
      } else if (first.hasRemaining()) {
        int count = Math.min(length, first.remaining());
        first.get(target, offset, count);
        return count;
      } else {
        buffers.removeFirst();
      }
    }
    return length == 0 ? 0 : -1;
  }

  /// Ends the limit on the total time of all reads. Each read still has the timeout.
  void allowSlowBody() {
    isTotalTimeLimited = false;
  }

  private void awaitItem() throws IOException {
    if (isTotalTimeLimited && System.nanoTime() - startNs > timeout.toNanos()) {
      throw new HttpTimeoutException("incomplete response");
    }
    Item item;
    try {
      item = items.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
    switch (item) {
      case null -> throw new HttpTimeoutException("no data for " + timeout.toSeconds() + " s");
      case Data(List<ByteBuffer> data) -> {
        buffers.addAll(data);
        received.accept(data.stream().mapToLong(ByteBuffer::remaining).sum());
        subscription.join().request(1);
      }
      case End(Optional<Throwable> failure) -> {
        if (failure.isPresent()) {
          items.add(item); // later reads fail too
          throw new IOException(failure.get().getMessage(), failure.get());
        }
        isEnded = true;
      }
    }
  }

  /// Closes the connection unless the body is complete.
  @Override
  public void close() {
    if (!isEnded) {
      var _ = subscription.thenAccept(Flow.Subscription::cancel);
    }
  }
}
