package org.vexor.solana.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.vexor.solana.http.ReconnectingWebSocket.Status;

final class ReconnectingWebSocketTest
    implements ReconnectingWebSocket.Listener, WebSocketTransport {
  private static final ReconnectingWebSocket.Options OPTIONS =
      new ReconnectingWebSocket.Options(
          /* connectTimeout= */ Duration.ofSeconds(3),
          /* pingInterval= */ Duration.ofSeconds(5),
          /* pongTimeout= */ Duration.ofSeconds(10),
          /* minBackoff= */ Duration.ofSeconds(1),
          /* maxBackoff= */ Duration.ofSeconds(4),
          /* maxMessageBytes= */ 8,
          /* maxQueuedChars= */ 6);

  private final List<FakeWebSocket> attempts = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private final List<String> log = new ArrayList<>();
  private List<WebSocketServer> servers = List.of(server("a"));
  private final ReconnectingWebSocket client =
      new ReconnectingWebSocket(this, () -> servers, OPTIONS, this);

  /// Starts shortly before the clock overflows.
  private long nowNs = Long.MAX_VALUE - 2_000_000_000L;

  private static WebSocketServer server(String name) {
    return new WebSocketServer(
        URI.create("ws://" + name),
        name,
        Optional.empty(),
        text -> text.replace("KEY", "..."),
        () -> {});
  }

  @Override
  public CompletableFuture<Channel> open(WebSocketServer server, ChannelHandler handler) {
    attempts.add(new FakeWebSocket(server, handler));
    return attempts.getLast().handshake;
  }

  @Override
  public void close() {
    events.add("transport closed");
  }

  @Override
  public void onOpen() {
    events.add("open");
  }

  @Override
  public void onMessage(String text) {
    events.add(text);
    if (text.equals("refused")) {
      client.disconnect("not wanted");
    }
  }

  @Override
  public void onClose(String reason, boolean isFailingOver) {
    events.add((isFailingOver ? "failover: " : "down: ") + reason);
  }

  @Override
  public void onStatusChange(Status status) {
    log.add(status.server() + " " + status.failure().orElse("up"));
  }

  /// Advances the clock, and works until nothing is left to do.
  private void advance(long ms) {
    nowNs += ms * 1_000_000;
    for (int i = 0; i < 4; i++) {
      client.doWork(nowNs);
      attempts.forEach(attempt -> attempt.channel.runPendingTasks());
    }
  }

  private FakeWebSocket connect() {
    advance(0);
    FakeWebSocket socket = attempts.getLast();
    socket.accept();
    advance(0);
    socket.pong();
    advance(0);
    return socket;
  }

  private void refuse() {
    attempts.getLast().handshake.completeExceptionally(new ConnectException("Connection refused"));
    advance(0);
  }

  private void assertNextAttemptAfter(long ms) {
    int before = attempts.size();
    advance(ms - 1);
    assertEquals(before, attempts.size());
    advance(1);
    assertEquals(before + 1, attempts.size());
  }

  private List<String> triedServers() {
    return attempts.stream().map(attempt -> attempt.server.name()).toList();
  }

  @Test
  void reportsHowRecentlyTheServerResponded() {
    Duration period = Duration.ofSeconds(6);
    assertFalse(client.hasReceivedWithin(period));
    FakeWebSocket socket = connect();
    advance(6_000);
    assertTrue(client.hasReceivedWithin(period));
    advance(1);
    assertFalse(client.hasReceivedWithin(period));
    socket.pong();
    advance(0);
    assertTrue(client.hasReceivedWithin(period));
  }

  @Test
  void leavesAServerThatIsWithdrawn() {
    connect();
    servers = List.of(server("b"), server("a"));
    advance(5_000);
    attempts.getLast().pong();
    assertEquals(1, attempts.size());
    servers = List.of(server("b"));
    advance(5_000);
    connect();
    assertEquals(new Status("b", Optional.empty()), client.status());
  }

  @Test
  void isUpOnlyOnceTheServerResponds() {
    assertEquals(1, client.doWork(nowNs));
    assertEquals(0, client.doWork(nowNs));
    assertFalse(client.send("early"));
    FakeWebSocket socket = attempts.getFirst();
    socket.accept();
    assertFalse(socket.channel.config().isAutoRead(), "no message may precede onOpen");
    assertEquals(1, client.doWork(nowNs));
    assertTrue(socket.channel.config().isAutoRead());
    assertEquals(0, client.doWork(nowNs));
    assertEquals(Optional.of("not connected yet"), client.status().failure());
    socket.pong();
    assertEquals(1, client.doWork(nowNs));
    assertEquals(new Status("a", Optional.empty()), client.status());
    assertEquals(List.of("open"), events);
    assertEquals(List.of("a up"), log);
    assertEquals(1, client.connections());
    assertEquals("bad ...", client.redact("bad KEY"));
  }

  @Test
  void aRefusalIsNotReportedAsUp() {
    advance(0);
    attempts.getFirst().accept();
    advance(0);
    attempts.getFirst().receive("refused", true);
    attempts.getFirst().receive("late", true);
    advance(0);
    assertEquals(List.of("open", "refused", "down: not wanted"), events);
    assertEquals(List.of("a not wanted"), log);
    assertEquals(0, client.connections());
  }

  @Test
  void replacesAConnectionThatIgnoresAPing() {
    FakeWebSocket socket = connect();
    advance(4_999);
    assertEquals(1, socket.pings);
    advance(1);
    assertEquals(2, socket.pings);
    advance(9_999);
    assertEquals(2, socket.pings);
    assertFalse(socket.isAborted());
    advance(1);
    assertTrue(socket.isAborted());
    assertEquals(new Status("a", Optional.of("no response to a ping for 10 s")), client.status());
    assertFalse(client.send("x"));
    assertNextAttemptAfter(1_000);
  }

  @Test
  void aPartOfAMessageCountsAsAResponse() {
    FakeWebSocket socket = connect();
    for (int i = 0; i < 8; i++) {
      advance(9_000);
      socket.receive("x", i == 7);
    }
    socket.receive("next", true);
    assertEquals(List.of("open", "xxxxxxxx", "next"), events);
  }

  @Override
  public boolean onOversizedMessage(String excerpt) {
    return excerpt.startsWith("<") && events.add(excerpt);
  }

  @Test
  void keepsOnlyTheEndsOfAnOversizedMessage() {
    FakeWebSocket socket = connect();
    socket.receive("<", false);
    socket.receive("x".repeat(1_000), false);
    socket.receive("y".repeat(1_000), false);
    socket.receive(">", true);
    socket.receive("next", true);
    advance(0);
    assertEquals(
        List.of("open", "<" + "x".repeat(255) + "..." + "y".repeat(255) + ">", "next"), events);
  }

  @Test
  void anEndlessMessageTimesOut() {
    FakeWebSocket socket = connect();
    advance(5_000);
    socket.receive("<123456789", false);
    advance(10_000);
    advance(0);
    assertEquals("down: no response to a ping for 10 s", events.getLast());
  }

  @Test
  void failsOnALongMessage() {
    FakeWebSocket socket = connect();
    socket.receive("12345", false);
    socket.receive("6789", true);
    advance(0);
    assertEquals("down: a message exceeds the limit of 8 bytes", events.getLast());
  }

  @Test
  void failsOverAtOnceAndBacksOffAfterEachRound() {
    servers = List.of(server("a"), server("b"));
    advance(0);
    for (long backoffMs : new long[] {1_000, 2_000, 4_000, 4_000}) {
      refuse();
      assertEquals("failover: Connection refused", events.getLast());
      refuse();
      assertEquals("down: Connection refused", events.getLast());
      assertNextAttemptAfter(backoffMs);
    }
    assertEquals(List.of("a", "b", "a", "b", "a", "b", "a", "b", "a"), triedServers());
    assertEquals(List.of("a Connection refused", "b Connection refused"), log);
    assertEquals(8, client.failures());
  }

  @Test
  void eachAttemptFollowsTheCurrentOrder() {
    servers = List.of(server("a"), server("b"), server("c"));
    advance(0);
    servers = servers.reversed();
    refuse();
    assertEquals(List.of("a", "c"), triedServers());
  }

  @Test
  void onlyALongConnectionResetsTheBackoffAndTheRound() {
    servers = List.of(server("a"), server("b"));
    advance(0);
    refuse();
    refuse();
    advance(1_000);
    refuse();
    FakeWebSocket brief = connect();
    client.disconnect("Connection refused");
    advance(0);
    assertTrue(brief.isAborted());
    assertEquals(List.of("b up", "b Connection refused"), log.subList(2, 4));
    assertNextAttemptAfter(2_000);

    refuse();
    FakeWebSocket stable = connect();
    advance(30_000);
    stable.pong();
    advance(0);
    client.disconnect("lost");
    advance(0);
    assertEquals("a", triedServers().getLast());
    refuse();
    assertNextAttemptAfter(1_000);
  }

  @Test
  void abandonsAHandshakeThatNeverEnds() {
    advance(0);
    advance(5_999);
    assertEquals(List.of(), events);
    advance(1);
    assertEquals(List.of("down: Connect timed out"), events);
    attempts.getFirst().accept();
    assertTrue(attempts.getFirst().isAborted());
  }

  @Test
  void queuesMessagesInOrderUpToTheLimit() {
    FakeWebSocket socket = connect();
    socket.write = new CompletableFuture<>();
    assertTrue(client.isQueueEmpty());
    assertTrue(client.send("abc"));
    assertTrue(client.send("def"));
    assertFalse(client.send("g"));
    advance(0);
    assertFalse(client.isQueueEmpty());
    socket.write.complete(true);
    assertTrue(client.isQueueEmpty());
    assertTrue(client.send("hijklm"));
    advance(0);
    assertEquals(List.of("abc", "def", "hijklm"), socket.sent);
  }

  @Test
  void neverHasTwoPendingPings() {
    FakeWebSocket socket = connect();
    socket.write = new CompletableFuture<>();
    advance(5_000);
    socket.receive("x", true);
    advance(5_000);
    assertEquals(2, socket.pings);
  }

  @Test
  void aFailedWriteFailsTheConnection() {
    connect().write = CompletableFuture.failedFuture(new IOException("Broken pipe"));
    assertTrue(client.send("a"));
    attempts.getLast().channel.runPendingTasks();
    assertFalse(client.send("b"));
    advance(0);
    assertEquals("down: Broken pipe", events.getLast());
  }

  @Test
  void reportsTheFirstReasonWithoutSecrets() {
    FakeWebSocket socket = connect();
    socket.channel.pipeline().fireChannelRead(new CloseWebSocketFrame(1008, "KEY has expired"));
    socket.channel.pipeline().fireExceptionCaught(new IOException("later"));
    advance(0);
    assertEquals(
        "a the server closed the connection with status 1008: ... has expired", log.getLast());
    advance(1_000);
    socket = connect();
    socket.channel.pipeline().fireExceptionCaught(new IOException());
    advance(0);
    assertEquals("a IOException", log.getLast());
  }

  @Test
  void isDownWithoutServers() {
    servers = List.of();
    advance(0);
    assertEquals(List.of("down: no WebSocket URL is known"), events);
  }

  @Test
  void closeAbortsTheConnectionForGood() {
    FakeWebSocket socket = connect();
    client.close();
    socket.receive("late", true);
    advance(60_000);
    assertTrue(socket.isAborted());
    assertEquals(List.of("open", "transport closed"), events);
    assertEquals(1, attempts.size());
    assertTrue(client.status().failure().isPresent());
  }
}
