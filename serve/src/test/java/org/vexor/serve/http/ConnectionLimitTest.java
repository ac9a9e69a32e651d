package org.vexor.serve.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ConnectionLimitTest {
  private final Refusals refusals = new Refusals();
  private final ConnectionLimit limit = new ConnectionLimit(4, refusals);

  private EmbeddedChannel connect() {
    var connection = new EmbeddedChannel();
    assertTrue(limit.admit(connection));
    return connection;
  }

  private EmbeddedChannel busy() {
    EmbeddedChannel connection = connect();
    ConnectionActivity.of(connection).beginCall();
    return connection;
  }

  private EmbeddedChannel idle() {
    EmbeddedChannel connection = busy();
    ConnectionActivity.of(connection).endCall();
    return connection;
  }

  private static boolean isOpen(EmbeddedChannel connection) {
    connection.runPendingTasks();
    return connection.isOpen();
  }

  @Test
  void rejectedConnectionsAreEvictedBeforeOlderIdleOnes() {
    List<EmbeddedChannel> others = List.of(busy(), idle(), connect());
    for (int i = 0; i < 100; i++) {
      ConnectionActivity.of(idle()).reject();
    }
    assertTrue(others.stream().allMatch(ConnectionLimitTest::isOpen));
    assertEquals(99, refusals.count(Refusals.Limit.IDLE_CONNECTIONS));
    assertEquals(Optional.empty(), refusals.problem());
  }

  @Test
  void aHandshakeRanksBelowAConnectionThatBecameIdleAfterIt() {
    ConnectionActivity handshake = ConnectionActivity.of(connect());
    ConnectionActivity leaked = ConnectionActivity.of(idle());
    handshake.restartGracePeriod();
    leaked.beginCall();
    leaked.endCall();
    long nowNs = System.nanoTime();
    assertTrue(handshake.evictionRank(nowNs) < leaked.evictionRank(nowNs));
  }

  @Test
  void refusesAndReportsAProblemOnlyIfEveryConnectionHasACall() {
    EmbeddedChannel idle = idle();
    List<EmbeddedChannel> busy = List.of(busy(), busy(), busy(), busy());
    assertFalse(isOpen(idle));
    assertEquals(Optional.empty(), refusals.problem());
    assertFalse(limit.admit(new EmbeddedChannel()));
    assertTrue(busy.stream().allMatch(ConnectionLimitTest::isOpen));
    assertTrue(refusals.problem().orElseThrow().reason().contains("limit of 4 connections"));
    var _ = busy.getFirst().close();
    connect();
    assertEquals(1, refusals.count(Refusals.Limit.CONNECTIONS));
    assertEquals(1, refusals.count(Refusals.Limit.IDLE_CONNECTIONS));
  }

  @Test
  void webSocketsLeaveAQuarterOfTheLimitAndEvictIdleOnes() {
    EmbeddedChannel idle = idle();
    for (EmbeddedChannel each : List.of(idle, busy(), busy(), busy())) {
      assertTrue(limit.admitWebSocket(each));
    }
    assertFalse(isOpen(idle));
    assertFalse(limit.admitWebSocket(connect()));
    assertTrue(refusals.problem().orElseThrow().reason().contains("limit of 3 WebSockets"));
  }
}
