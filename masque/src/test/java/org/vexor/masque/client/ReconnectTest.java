package org.vexor.masque.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.client.ClientStatus.Phase;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.link.Dialer;
import org.vexor.masque.link.ProxyLink;
import org.vexor.masque.uri.UriTemplate;

/// Tests how soon the client reconnects with the default timeouts, on a manual clock.
final class ReconnectTest {
  private final EmbeddedChannel loop = new EmbeddedChannel();
  private final StatusPublisher status = new StatusPublisher("proxy:443", HttpVersion.HTTP_3);
  private final FakeLink firstLink = new FakeLink();
  private final FakeDialer dialer = new FakeDialer();
  private final ProxyConnections connections =
      new ProxyConnections(
          loop.eventLoop(),
          ClientOptions.of(UriTemplate.ofProxy("https://proxy"), MasqueLab.clientTls()),
          List.of(dialer),
          status,
          0,
          FlowCounters.shared());

  @BeforeEach
  void connect() {
    loop.freezeTime();
    dialer.result = () -> CompletableFuture.completedStage(firstLink);
    connections.start();
    assertPhaseAfter(0, Phase.READY);
  }

  @AfterEach
  void close() {
    connections.close();
    boolean _ = loop.finishAndReleaseAll();
  }

  @Test
  void reconnectsWithoutBackoff() {
    dialer.result = FakeLink::connected;
    var phases = new ArrayList<Phase>();
    status.addListener(each -> phases.add(each.phase()));
    firstLink.close("lost");
    loop.runPendingTasks();
    assertEquals(List.of(Phase.UNREACHABLE, Phase.READY), phases);
  }

  @Test
  void redialsWhileAHandshakeGetsNoResponse() {
    dialer.result = CompletableFuture::new;
    firstLink.close("lost");
    assertPhaseAfter(1_000, Phase.UNREACHABLE);
    dialer.result = FakeLink::connected;
    assertPhaseAfter(400, Phase.READY);
  }

  @Test
  void reconnectsWithinASecondAfterALongOutage() {
    dialer.result = () -> CompletableFuture.failedStage(new ConnectException("Connection refused"));
    firstLink.close("lost");
    assertPhaseAfter(60_000, Phase.UNREACHABLE);
    dialer.result = FakeLink::connected;
    assertPhaseAfter(1_000, Phase.READY);
  }

  @Test
  void aLostRaceDoesNotHideAConnectionThatAnEarlierDialOpened() {
    var fallback = new FakeLink(HttpVersion.HTTP_2);
    dialer.result = () -> CompletableFuture.completedStage(fallback);
    firstLink.close("lost");
    assertPhaseAfter(0, Phase.DEGRADED);
    var dials = new ArrayList<CompletableFuture<ProxyLink>>();
    dialer.result =
        () -> {
          dials.add(new CompletableFuture<>());
          return dials.getLast();
        };
    while (dials.isEmpty()) {
      assertPhaseAfter(100, Phase.DEGRADED);
    }
    fallback.close("lost");
    assertPhaseAfter(0, Phase.UNREACHABLE);
    dials.get(0).complete(new FakeLink());
    assertPhaseAfter(0, Phase.READY);
    dials.get(1).completeExceptionally(new ConnectException("timeout"));
    assertPhaseAfter(10, Phase.READY);
  }

  private void assertPhaseAfter(int durationMs, Phase expected) {
    loop.runPendingTasks();
    for (int i = 0; i < durationMs; i++) {
      loop.advanceTimeBy(1, TimeUnit.MILLISECONDS);
      loop.runPendingTasks(); // runs the timers last
      loop.runPendingTasks(); // runs the tasks that the timers submitted
    }
    assertEquals(expected, status.status().phase());
  }

  private static final class FakeDialer implements Dialer {
    Supplier<CompletionStage<ProxyLink>> result = CompletableFuture::new;

    @Override
    public String name() {
      return "HTTP/3";
    }

    @Override
    public CompletionStage<ProxyLink> dial() {
      return result.get();
    }
  }

  private static final class FakeLink implements ProxyLink {
    private final CompletableFuture<String> closed = new CompletableFuture<>();

    private final HttpVersion version;

    FakeLink() {
      this(HttpVersion.HTTP_3);
    }

    FakeLink(HttpVersion version) {
      this.version = version;
    }

    static CompletionStage<ProxyLink> connected() {
      return CompletableFuture.completedStage(new FakeLink());
    }

    @Override
    public HttpVersion version() {
      return version;
    }

    @Override
    public void request(RequestHead head, ResponseHandler handler) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<String> closed() {
      return closed;
    }

    @Override
    public long probe(long nowNs) {
      return 0;
    }

    @Override
    public void close(String reason) {
      boolean _ = closed.complete(reason);
    }
  }
}
