package org.vexor.solana.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.testkit.Await;

/// The tests that need no node. Notifications are tested against the localnet's JSON-RPC server.
final class SlotFeedTest {

  @Test
  void derivesWebSocketUrl() {
    assertEquals(
        URI.create("ws://127.0.0.1:8900"),
        RpcUrl.of(URI.create("http://127.0.0.1:8899")).webSocket());
    assertEquals(
        URI.create("wss://node.example.org/?key=k"),
        RpcUrl.of(URI.create("https://node.example.org/?key=k")).webSocket());
    assertThrows(
        IllegalArgumentException.class,
        () -> RpcUrl.parse("localhost").withWebSocket("http://127.0.0.1:1"));
  }

  @Test
  void reportsConnectFailureAndRetriesAfterBackoff() throws IOException {
    int port;
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = taken.getLocalPort();
    }
    RpcUrl node = RpcUrl.parse("127.0.0.1:" + port).withWebSocket("ws://127.0.0.1:" + port);
    try (var client = new RpcClient(List.of(node), Duration.ofSeconds(5));
        SlotFeed feed = new SlotFeed(client, slot -> {})) {
      assertEquals(1, feed.doWork(0), "connects");
      Await.until(
          "a failure",
          () -> {
            feed.doWork(5);
            return feed.trouble().isPresent();
          });
      assertTrue(feed.trouble().orElseThrow().startsWith("ws://127.0.0.1:" + port + ": "));
      assertEquals(0, feed.doWork(999_999_999), "pauses");
      assertEquals(1, feed.doWork(1_000_000_005), "connects again");
      assertEquals(0, feed.notificationCount());
    }
  }
}
