package org.vexor.gateway.masque.doctor;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http.UdpFlow;
import org.vexor.masque.http.UdpFlowHandler;
import org.vexor.masque.link.ProxyLink;

/// Requests one UDP tunnel and sends echo requests through it. Its methods block, and must not be
/// called on an event loop.
final class TunnelProbe implements ResponseHandler, UdpFlowHandler, AutoCloseable {
  private static final Duration ECHO_TIMEOUT = Duration.ofMillis(300);
  private static final int ECHO_ATTEMPTS = 4;
  private static final int COARSE_BYTES = 16;

  private final CompletableFuture<Answer> answer = new CompletableFuture<>();
  private final long startNs = System.nanoTime();
  private volatile Optional<UdpFlow> flow = Optional.empty();
  private volatile EchoRound echoes = new EchoRound(0, 0);

  /// The result of the request.
  sealed interface Answer {
    /// The proxy's response.
    ///
    /// @param datagrams whether the stream can use QUIC DATAGRAM frames
    record Answered(ResponseHead head, boolean datagrams, long tookNs) implements Answer {}

    /// No response was received.
    record Failed(String reason) implements Answer {}
  }

  private TunnelProbe() {}

  /// Requests a tunnel.
  static TunnelProbe request(ProxyLink link, RequestHead head) {
    var probe = new TunnelProbe();
    link.request(head, probe);
    return probe;
  }

  /// Waits for the proxy's response.
  Answer answer(Duration timeout) throws InterruptedException {
    try {
      return answer.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException _) {
      return new Answer.Failed("no response within " + timeout.toSeconds() + " s");
    } catch (ExecutionException e) {
      throw new IllegalStateException("the tunnel check failed unexpectedly", e);
    }
  }

  /// Sends an echo request of this length, with retries.
  ///
  /// @return the round-trip time in nanoseconds; empty without a response
  Optional<Long> echo(int lengthBytes) throws InterruptedException {
    for (int i = 0; i < ECHO_ATTEMPTS; i++) {
      EchoRound round = round(new int[] {lengthBytes});
      if (round.largest() == lengthBytes) {
        return Optional.of(round.receivedNs - round.sentNs);
      }
    }
    return Optional.empty();
  }

  /// Finds the largest payload that is echoed.
  ///
  /// @param from a length that is known to be echoed
  /// @param to the largest length that can be sent
  int findLargestEcho(int from, int to) throws InterruptedException {
    int longest = probeLengths(from, to, COARSE_BYTES);
    return probeLengths(longest, Math.min(to, longest + COARSE_BYTES - 1), 1);
  }

  /// Sends all lengths in one burst, which fits the initial congestion window, and retries once.
  private int probeLengths(int from, int to, int step) throws InterruptedException {
    int longest = from;
    for (int i = 0; i < 2 && longest < to; i++) {
      var lengths =
          IntStream.iterate(to, length -> length - step).limit((to - longest + step - 1) / step);
      longest = Math.max(longest, round(lengths.toArray()).largest());
    }
    return longest;
  }

  private EchoRound round(int[] lengths) throws InterruptedException {
    var round = new EchoRound(System.nanoTime(), lengths.length);
    echoes = round;
    flow.ifPresent(
        open ->
            open.stream()
                .eventLoop()
                .execute(
                    () -> {
                      for (int length : lengths) {
                        send(open, round.sentNs, length);
                      }
                      open.flush();
                    }));
    boolean _ = round.missing.await(ECHO_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    return round;
  }

  /// One burst of echo requests and its responses.
  private static final class EchoRound {
    private final long sentNs;
    private final CountDownLatch missing;
    private final AtomicInteger largest = new AtomicInteger();
    private volatile long receivedNs;

    private EchoRound(long sentNs, int count) {
      this.sentNs = sentNs;
      missing = new CountDownLatch(count);
    }

    private int largest() {
      return largest.get();
    }

    private void onResponse(int lengthBytes) {
      receivedNs = System.nanoTime();
      int _ = largest.accumulateAndGet(lengthBytes, Math::max);
      missing.countDown();
    }
  }

  private static void send(UdpFlow open, long sentNs, int lengthBytes) {
    ByteBuf payload = Unpooled.buffer(lengthBytes).writeLong(sentNs);
    payload.writeZero(lengthBytes - Long.BYTES);
    var _ = open.send(payload);
  }

  @Override
  public StreamListener response(RequestStream stream, ResponseHead head) {
    var opened = new UdpFlow(stream, this, new FlowCounters());
    if (head.isSuccess() && head.capsuleProtocolError().isEmpty()) {
      opened.open();
      flow = Optional.of(opened);
    } else {
      opened.abort(StreamError.CANCELLED, "refused");
    }
    answer.complete(new Answer.Answered(head, stream.hasDatagrams(), System.nanoTime() - startNs));
    return opened;
  }

  @Override
  public void failed(RequestFailure failure) {
    answer.complete(new Answer.Failed(failure.toString()));
  }

  @Override
  public void payload(ByteBuf payload) {
    EchoRound round = echoes;
    if (payload.readableBytes() >= Long.BYTES
        && payload.getLong(payload.readerIndex()) == round.sentNs) {
      round.onResponse(payload.readableBytes());
    }
  }

  @Override
  public void ended(FlowEnd end) {
    flow = Optional.empty();
  }

  @Override
  public void close() {
    flow.ifPresent(open -> open.stream().eventLoop().execute(open::close));
  }
}
