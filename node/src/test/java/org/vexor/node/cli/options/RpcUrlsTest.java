package org.vexor.node.cli.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.status.ConfigException;

final class RpcUrlsTest {
  private static List<String> webSockets(String... values) throws ConfigException {
    return RpcUrls.withWebSockets(RpcUrls.parse(List.of("a:1", "b:1", "c:1")), List.of(values))
        .stream()
        .map(url -> url.webSocket().toString())
        .toList();
  }

  @Test
  void pairsWebSocketsWithUrlsByPosition() throws ConfigException {
    assertEquals(
        List.of("ws://a:2", "wss://other/ws", "ws://c:2"), webSockets("", "wss://other/ws"));
  }

  @Test
  void rejectsSurplusAndInvalidWebSockets() {
    String surplus =
        String.valueOf(
            assertThrows(ConfigException.class, () -> webSockets("", "", "", "ws://d"))
                .getMessage());
    assertTrue(surplus.contains("at most one --ws for each --rpc"), surplus);
    assertEquals(
        "--ws: WebSocket URL http://a must use ws or wss",
        assertThrows(ConfigException.class, () -> webSockets("http://a")).getMessage());
  }
}
