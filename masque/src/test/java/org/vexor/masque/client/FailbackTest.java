package org.vexor.masque.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.masque.http.HttpVersion.HTTP_2;
import static org.vexor.masque.http.HttpVersion.HTTP_3;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.NoopStreamListener;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.link.Dialer;
import org.vexor.masque.link.ProxyLink;
import org.vexor.masque.uri.UriTemplate;

/// Tests on a manual clock when a tunnel moves between connections, with the default timeouts.
final class FailbackTest {
  private static final int STEP_MS = 50;

  private final EmbeddedChannel loop = new EmbeddedChannel();
  private final StatusPublisher status = new StatusPublisher("proxy:443", HTTP_3);
  private final FakeDialer quic = new FakeDialer(HTTP_3);
  private final FakeDialer tcp = new FakeDialer(HTTP_2);
  private final ProxyConnections connections =
      new ProxyConnections(
          loop.eventLoop(),
          ClientOptions.of(UriTemplate.ofProxy("https://proxy"), MasqueLab.clientTls()),
          List.of(quic, tcp),
          status,
          0,
          FlowCounters.shared());

  /// The connections on which the tunnel was established, in order.
  private final List<FakeLink> carriers = new ArrayList<>();

  private boolean isMovable = true;

  @BeforeEach
  void freezeTime() {
    loop.freezeTime();
  }

  @AfterEach
  void close() {
    connections.close();
    boolean _ = loop.finishAndReleaseAll();
  }

  private void start() {
    connections.start();
    connections.tunnels().add(new FakeTunnel());
    runUntil(() -> !carriers.isEmpty());
  }

  private void startOnFallback() {
    quic.isRefused = true;
    start();
    assertEquals(HTTP_2, carrier());
    quic.isRefused = false;
  }

  @Test
  void aTunnelReturnsToHttp3AndTheFallbackCloses() {
    startOnFallback();
    runUntil(() -> carrier() == HTTP_3);
    run(1_000);
    assertEquals("ready over HTTP/3", status.status().toString());
    assertTrue(carriers.getFirst().closed.isDone());
  }

  @Test
  void theStatusNamesTheVersionThatCarriesTheTunnel() {
    isMovable = false;
    startOnFallback();
    run(20_000);
    assertEquals(
        "degraded over HTTP/2: HTTP/3: connected, but some tunnels have not moved yet",
        status.status().toString());
    isMovable = true;
    runUntil(() -> status.status().version().equals(Optional.of(HTTP_3)));
    assertEquals(HTTP_3, carrier());
  }

  @Test
  void aConnectionThatFailsAfterItsHandshakeGetsNoTunnel() {
    startOnFallback();
    quic.dropsAfterHandshake = true;
    run(300_000);
    assertEquals(1, carriers.size());
    assertEquals(
        "degraded over HTTP/2: HTTP/3: the connection fails after its handshake",
        status.status().toString());
    quic.dropsAfterHandshake = false;
    run(10_000);
    assertEquals(HTTP_3, carrier());
  }

  /// HTTP/3 wins every race in which it starts first, and its requests get no response.
  @Test
  void fallsBackIfHttp3KeepsFailingAfterItsHandshake() {
    quic.dropsAfterHandshake = true;
    start();
    run(300_000);
    assertEquals(List.of(HTTP_2), carriers.stream().map(FakeLink::version).toList());
  }

  @Test
  void returnsLessOftenIfHttp3FailsUnderTraffic() {
    startOnFallback();
    var intervalsMs = new ArrayList<Integer>();
    for (int i = 0; i < 7; i++) {
      intervalsMs.add(runUntil(() -> carrier() == HTTP_3));
      FakeLink failing = carriers.getLast();
      failing.isSilent = true;
      runUntil(() -> !carriers.getLast().equals(failing));
      assertEquals(HTTP_2, carrier());
    }
    assertTrue(intervalsMs.get(3) > 16_000 && intervalsMs.get(6) > 128_000, intervalsMs.toString());
    // A connection that has been stable is replaced by another over HTTP/3.
    runUntil(() -> carrier() == HTTP_3);
    run(61_000);
    FakeLink stable = carriers.getLast();
    stable.isSilent = true;
    runUntil(() -> !carriers.getLast().equals(stable));
    assertEquals(HTTP_3, carrier());
  }

  @Test
  void restartsOfTheProxyDoNotCountAgainstHttp3() {
    start();
    for (int i = 0; i < 4; i++) {
      quic.isRefused = true;
      tcp.isRefused = true;
      FakeLink lost = carriers.getLast();
      lost.close("lost");
      run(1_000);
      quic.isRefused = false;
      tcp.isRefused = false;
      runUntil(() -> !carriers.getLast().equals(lost));
      assertEquals(HTTP_3, carrier());
    }
  }

  @Test
  void aTunnelLeavesAConnectionAfterGoawayOnlyForAnother() {
    start();
    quic.isRefused = true;
    tcp.isRefused = true;
    FakeLink draining = carriers.getLast();
    draining.closed.complete("GOAWAY");
    run(10_000);
    assertFalse(draining.wasClosedByClient);
    quic.isRefused = false;
    runUntil(() -> draining.wasClosedByClient);
    assertEquals(2, carriers.size());
  }

  private HttpVersion carrier() {
    return carriers.getLast().version();
  }

  private void run(int durationMs) {
    for (int i = 0; i < durationMs; i += STEP_MS) {
      loop.advanceTimeBy(STEP_MS, TimeUnit.MILLISECONDS);
      loop.runPendingTasks(); // runs the timers last
      loop.runPendingTasks(); // runs the tasks that the timers submitted
    }
  }

  /// Returns the simulated milliseconds until `condition` held.
  private int runUntil(BooleanSupplier condition) {
    int elapsedMs = 0;
    for (; !condition.getAsBoolean(); elapsedMs += STEP_MS) {
      assertTrue(elapsedMs < 200_000, () -> "timed out: " + status.status());
      run(STEP_MS);
    }
    return elapsedMs;
  }

  private final class FakeTunnel implements Reopenable {
    @Override
    public RequestHead request(ClientOptions options) {
      return RequestHead.connectIp("proxy", "/", FieldLines.EMPTY);
    }

    @Override
    public MovableRequest newAttempt(Outcome outcome) {
      return new FakeAttempt(outcome);
    }

    @Override
    public boolean canOverlap() {
      return false;
    }

    @Override
    public void onRefused(ResponseHead head) {}

    @Override
    public void onLost(String reason) {}
  }

  private final class FakeAttempt implements MovableRequest {
    private final Reopenable.Outcome outcome;
    private boolean isOpen;

    FakeAttempt(Reopenable.Outcome outcome) {
      this.outcome = outcome;
    }

    @Override
    public StreamListener response(RequestStream stream, ResponseHead head) {
      isOpen = true;
      outcome.opened();
      return NoopStreamListener.STREAM;
    }

    @Override
    public void failed(RequestFailure failure) {
      outcome.failed(failure);
    }

    @Override
    public boolean isOpen() {
      return isOpen;
    }

    @Override
    public void move(String reason) {
      if (isMovable) {
        isOpen = false;
        outcome.lost(new FlowEnd(FlowEnd.Kind.LOCAL, 0, reason));
      }
    }
  }

  private final class FakeDialer implements Dialer {
    private final HttpVersion version;
    private boolean isRefused;
    private boolean dropsAfterHandshake;

    FakeDialer(HttpVersion version) {
      this.version = version;
    }

    @Override
    public String name() {
      return version.label();
    }

    @Override
    public CompletionStage<ProxyLink> dial() {
      return isRefused
          ? CompletableFuture.failedStage(new ConnectException("Connection refused"))
          : CompletableFuture.completedStage(new FakeLink(version, dropsAfterHandshake));
    }
  }

  private final class FakeLink implements ProxyLink {
    private final CompletableFuture<String> closed = new CompletableFuture<>();
    private final HttpVersion version;
    private boolean isSilent;
    private boolean wasClosedByClient;

    FakeLink(HttpVersion version, boolean isSilent) {
      this.version = version;
      this.isSilent = isSilent;
    }

    @Override
    public HttpVersion version() {
      return version;
    }

    @Override
    @SuppressWarnings("NullAway") // FakeTunnel does not use its stream
    public void request(RequestHead head, ResponseHandler handler) {
      if (!isSilent) {
        carriers.add(this);
        var _ = handler.response(null, ResponseHead.tunnel(FieldLines.EMPTY));
      }
    }

    @Override
    public CompletionStage<String> closed() {
      return closed;
    }

    @Override
    public long probe(long nowNs) {
      return isSilent ? Long.MAX_VALUE : -1;
    }

    @Override
    public void close(String reason) {
      wasClosedByClient = true;
      closed.complete(reason);
    }
  }
}
