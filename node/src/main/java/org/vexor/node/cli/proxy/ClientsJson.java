package org.vexor.node.cli.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.proxy.tunnel.OpenTunnel;
import org.vexor.masque.proxy.tunnel.TunnelKind;

/// Builds the JSON of the dashboard topic `clients`: one row for each user and IP address that has
/// open tunnels. It lists up to [#MAX_LISTED] rows, those with the most tunnels first.
final class ClientsJson {
  private static final int MAX_LISTED = 100;

  private record Client(String user, InetAddress address) {}

  private ClientsJson() {}

  /// Returns the topic's value.
  ///
  /// @param nowNs the current `System.nanoTime`
  static ObjectNode of(List<OpenTunnel> tunnels, long nowNs) {
    Map<Client, List<OpenTunnel>> tunnelsByClient =
        tunnels.stream()
            .collect(
                Collectors.groupingBy(
                    tunnel -> new Client(tunnel.user(), tunnel.address().getAddress())));
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("count", tunnelsByClient.size());
    ArrayNode list = json.putArray("list");
    tunnelsByClient.entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.comparingInt(each -> -each.size())))
        .limit(MAX_LISTED)
        .forEach(entry -> write(list.addObject(), entry.getKey(), entry.getValue(), nowNs));
    return json;
  }

  private static void write(ObjectNode row, Client client, List<OpenTunnel> tunnels, long nowNs) {
    long ageNs = tunnels.stream().mapToLong(tunnel -> nowNs - tunnel.startNs()).max().orElse(0);
    row.put("name", client.user())
        .put("address", client.address().getHostAddress())
        .put(
            "protocol",
            tunnels.stream()
                .map(OpenTunnel::version)
                .distinct()
                .sorted()
                .map(HttpVersion::label)
                .collect(Collectors.joining(", ")))
        .put("ageSeconds", TimeUnit.NANOSECONDS.toSeconds(ageNs));
    ObjectNode countByKind = row.putObject("tunnels");
    for (TunnelKind kind : TunnelKind.values()) {
      countByKind.put(kind.name(), tunnels.stream().filter(each -> each.kind() == kind).count());
    }
  }
}
