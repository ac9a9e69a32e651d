package org.vexor.node.cli.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.proxy.tunnel.OpenTunnel;
import org.vexor.masque.proxy.tunnel.TunnelKind;

final class ClientsJsonTest {
  private static InetSocketAddress address(int port) {
    return new InetSocketAddress(InetAddress.ofLiteral("192.0.2.1"), port);
  }

  @Test
  void listsTheClientsWithTheMostTunnels() {
    var tunnels = new ArrayList<OpenTunnel>();
    for (int i = 0; i < 200; i++) {
      tunnels.add(new OpenTunnel("user" + i, address(1), HttpVersion.HTTP_3, TunnelKind.UDP, 0));
    }
    tunnels.add(new OpenTunnel("user7", address(2), HttpVersion.HTTP_2, TunnelKind.TCP, 9));
    JsonNode json = ClientsJson.of(tunnels, TimeUnit.MINUTES.toNanos(1));
    assertEquals(200, json.get("count").asInt());
    assertEquals(100, json.get("list").size());
    JsonNode first = json.at("/list/0");
    assertEquals("user7", first.get("name").asText());
    assertEquals("192.0.2.1", first.get("address").asText());
    assertEquals("HTTP/3, HTTP/2", first.get("protocol").asText());
    assertEquals(60, first.get("ageSeconds").asInt());
    assertEquals(1, first.at("/tunnels/TCP").asInt());
    assertEquals(1, first.at("/tunnels/UDP").asInt());
  }
}
