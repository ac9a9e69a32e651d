package org.vexor.serve.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.serve.stream.access.AccessControl;
import org.vexor.serve.stream.access.StreamLimits;

final class SubscribersJsonTest {
  private static final String TOKEN = "0123456789abcdef";

  @Test
  void listsTheSubscribersWithTheHighestLagWithoutTheirToken(@TempDir Path directory)
      throws IOException {
    Path tokens = Files.writeString(directory.resolve("tokens"), "indexer " + TOKEN);
    var access = new AccessControl(Optional.of(tokens), StreamLimits.DEFAULT);
    AccessControl.Client client = access.authenticate(Optional.of(TOKEN)).orElseThrow();
    for (int lag = 1; lag <= 150; lag++) {
      var address = new InetSocketAddress(InetAddress.ofLiteral("192.0.2.1"), 1_000 + lag);
      AccessControl.Permit permit = access.admit(client, "SSE", address);
      permit.recordMetrics(lag, 7);
      if (lag == 150) {
        permit.release();
      }
    }
    JsonNode json = SubscribersJson.of(access.subscribers());
    assertEquals(149, json.get("count").asInt());
    assertEquals(100, json.get("list").size());
    assertEquals("indexer", json.at("/list/0/name").asText());
    assertEquals("192.0.2.1:1149", json.at("/list/0/address").asText());
    assertEquals(149, json.at("/list/0/lagSlots").asInt());
    assertFalse(json.toString().contains(TOKEN) || json.toString().contains(client.tokenDigest()));
  }
}
