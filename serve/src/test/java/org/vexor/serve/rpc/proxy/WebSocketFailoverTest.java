package org.vexor.serve.rpc.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.serve.http.HttpPort;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.http.ServerResponse;
import org.vexor.serve.rpc.RpcOutcome;
import org.vexor.serve.rpc.RpcServer;
import org.vexor.serve.rpc.StubPubSub;
import org.vexor.serve.rpc.Subscribers;
import org.vexor.serve.rpc.SubscriptionSource;
import org.vexor.serve.rpc.TransactionStatus;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcClients;
import org.vexor.solana.rpc.RpcUrl;
import org.vexor.solana.rpc.SlotFeed;
import org.vexor.testkit.Await;

/// Tests the users of the reconnecting WebSocket against two nodes on loopback, with a manual
/// clock.
final class WebSocketFailoverTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Node first = new Node(Hash.ZERO.toString().replaceFirst("1$", "2"));
  private final Node second = new Node(Hash.ZERO.toString());
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final List<String> received = new CopyOnWriteArrayList<>();
  private final List<AutoCloseable> resources = new ArrayList<>();
  private LongConsumer work = _ -> {};
  private long nowNs;

  WebSocketFailoverTest() throws IOException {}

  private static final class Node {
    final StubPubSub stub = new StubPubSub();
    final HttpPort port;
    final String address;

    Node(String genesis) throws IOException {
      var site =
          new HttpSite()
              .on(
                  "POST",
                  "/",
                  _ ->
                      ServerResponse.of(
                          "application/json", "{\"id\":0,\"result\":\"" + genesis + "\"}"));
      port = HttpPort.start(site.socket("/ws", stub), ANY_PORT);
      address = "127.0.0.1:" + port.address().getPort();
    }

    RpcUrl url() {
      return RpcUrl.parse(address).withWebSocket("ws://" + address + "/ws?key=SECRET");
    }

    String shown() {
      return "ws://" + address + "/***";
    }
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : resources.reversed()) {
      resource.close();
    }
    first.port.close();
    second.port.close();
  }

  private <T extends AutoCloseable> T closeLater(T resource) {
    resources.add(resource);
    return resource;
  }

  private RpcClient client(Optional<Hash> genesis) {
    return closeLater(
        new RpcClients(List.of(first.url(), second.url()), TIMEOUT, genesis, InstantSource.system())
            .open());
  }

  private void await(BooleanSupplier condition) {
    Await.until(
        () -> log + " " + received,
        () -> {
          if (condition.getAsBoolean()) {
            return true;
          }
          work.accept(nowNs);
          return false;
        });
  }

  private SlotFeed slotFeed(Optional<Hash> genesis) {
    SlotFeed feed = closeLater(new SlotFeed(client(genesis), slot -> received.add("slot " + slot)));
    work = feed::doWork;
    return feed;
  }

  @Test
  void theSlotFeedLeavesANodeThatSendsNoSlots() {
    SlotFeed feed = slotFeed(Optional.empty());
    await(() -> first.stub.subscriptionCount() == 1);
    first.stub.publish("slot", "{\"slot\":7}");
    await(() -> received.contains("slot 7"));
    feed.doWork(nowNs);
    nowNs += Duration.ofSeconds(11).toNanos();
    await(() -> second.stub.subscriptionCount() == 1);
    assertTrue(feed.trouble().orElseThrow().startsWith(first.shown() + ": no "));
    second.stub.publish("slot", "{\"slot\":8}");
    await(() -> received.contains("slot 8"));
    assertEquals(Optional.empty(), feed.trouble());
    assertEquals(2, feed.notificationCount());
  }

  @Test
  void aNodeOfAnotherClusterIsSkipped() {
    SlotFeed feed = slotFeed(Optional.of(Hash.ZERO));
    await(() -> second.stub.subscriptionCount() == 1);
    assertEquals(List.of(), first.stub.methods());
    assertTrue(feed.trouble().orElseThrow().contains("serves another cluster"));
  }

  @Test
  void theProxyClosesItsClientsFailsOverAndReportsIt() throws IOException {
    UpstreamSocket socket =
        closeLater(
            new UpstreamSocket(
                client(Optional.empty()),
                (level, line) -> log.add(level + " " + line),
                () -> nowNs));
    RpcServer server =
        closeLater(RpcServer.start((_, _) -> RpcOutcome.of(true), sourceOf(socket), ANY_PORT));
    work = timeNs -> socket.doWork(timeNs, -1);
    assertEquals(ComponentStatus.State.DEGRADED, socket.status().state());
    assertTrue(socket.status().action().contains("--ws"));
    subscribe(server);
    await(() -> received.size() == 1 && socket.status().state() == ComponentStatus.State.READY);
    assertEquals("forwarding subscriptions to " + first.shown(), socket.status().reason());
    assertEquals("1 subscriptions, 1 upstream", socket.status().performance());

    first.port.close();
    await(() -> received.size() == 2);
    assertTrue(received.getLast().matches("1011 .*may have been missed"), received.getLast());
    subscribe(server);
    await(() -> received.size() == 3 && log.size() == 3);
    second.stub.publish("root", "7");
    await(() -> received.getLast().contains("rootNotification"));
    assertTrue(log.get(1).startsWith("WARNING cannot forward subscriptions to " + first.shown()));
    assertEquals("INFO forwarding subscriptions to " + second.shown(), log.get(2));

    second.port.close();
    await(() -> received.getLast().startsWith("1011"));
    subscribe(server);
    await(() -> received.getLast().contains("cannot subscribe at the upstream RPC node"));
    ComponentStatus status = socket.status();
    assertEquals(ComponentStatus.State.DEGRADED, status.state());
    assertEquals(Problem.CHECKLIST, status.action(), "the URLs have worked");
    assertEquals(
        "{active=0, upstream_active=0, upstream_connected=0, upstream_connections=2, upstream_failures=2, interrupted_clients=2}",
        status.metrics().toString());
    assertFalse((log + " " + received + status).contains("SECRET"));
  }

  @Test
  void aRefusedSubscriptionIsAProblemUntilAProbeSucceeds() throws IOException {
    first.port.close();
    second.port.close();
    UpstreamSocket socket =
        closeLater(new UpstreamSocket(client(Optional.empty()), (_, _) -> {}, () -> nowNs));
    RpcServer server =
        closeLater(RpcServer.start((_, _) -> RpcOutcome.of(true), sourceOf(socket), ANY_PORT));
    work = timeNs -> socket.doWork(timeNs, -1);
    nowNs += TIMEOUT.toNanos();
    assertEquals(Optional.empty(), socket.problem(), "no client has needed the WebSocket");

    subscribe(server);
    await(() -> received.size() == 1);
    work =
        _ -> {
          nowNs += 100_000_000;
          socket.doWork(nowNs, -1);
        };
    await(() -> socket.problem().isPresent());
    String reason = socket.problem().orElseThrow().reason();
    assertTrue(reason.startsWith("no notification forwarded for 15 s: cannot subscribe"), reason);

    closeLater(HttpPort.start(new HttpSite().socket("/ws", first.stub), first.port.address()));
    work =
        _ -> {
          first.stub.publish("slot", "{\"slot\":7}");
          nowNs += 10_000_000;
          socket.doWork(nowNs, -1);
        };
    await(() -> socket.problem().isEmpty() && first.stub.methods().contains("slotUnsubscribe"));
  }

  private static SubscriptionSource sourceOf(UpstreamSocket socket) {
    return new SubscriptionSource() {
      @Override
      public Optional<Upstream> upstream() {
        return Optional.of(socket);
      }

      @Override
      public Optional<TransactionStatus> cachedStatus(Signature signature) {
        return Optional.empty();
      }

      @Override
      public void attach(Subscribers subscribers) {
        socket.attach(subscribers);
      }
    };
  }

  @Test
  void aStopIsNoNormalClosure() throws IOException {
    UpstreamSocket socket =
        closeLater(new UpstreamSocket(client(Optional.empty()), (_, _) -> {}, () -> nowNs));
    work = timeNs -> socket.doWork(timeNs, -1);
    try (var server = RpcServer.start((_, _) -> RpcOutcome.of(true), sourceOf(socket), ANY_PORT)) {
      subscribe(server);
      await(() -> received.size() == 1);
    }
    await(() -> received.size() == 2);
    assertEquals("1006 ", received.getLast());
  }

  /// Subscribes to roots on a new connection, whose messages and close go to `received`.
  private void subscribe(RpcServer server) {
    HttpClient http = HttpClient.newHttpClient();
    resources.add(http::shutdownNow);
    var listener =
        new WebSocket.Listener() {
          @Override
          public @Nullable CompletionStage<?> onText(
              WebSocket socket, CharSequence text, boolean last) {
            received.add(text.toString());
            socket.request(1);
            return null;
          }

          @Override
          public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            received.add(status + " " + reason);
            return null;
          }
        };
    http.newWebSocketBuilder()
        .buildAsync(URI.create("ws://127.0.0.1:" + server.address().getPort()), listener)
        .thenCompose(socket -> socket.sendText("{\"id\":1,\"method\":\"rootSubscribe\"}", true))
        .join();
  }
}
