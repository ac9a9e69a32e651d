package org.vexor.serve.dashboard;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import org.vexor.gossip.node.KnownContact;
import org.vexor.serve.json.ContactRow;
import org.vexor.serve.json.ContactRow.Order;

/// Builds the JSON of the dashboard topic `gossip`: up to [#MAX_PEERS] peers, ordered by descending
/// stake. Each peer is an array of identity, version, validator client, stake in SOL and gossip
/// address.
public final class GossipJson {
  private static final int MAX_PEERS = 8_000;
  private static final long LAMPORTS_PER_SOL = 1_000_000_000L;

  private GossipJson() {}

  public static ArrayNode of(List<KnownContact> contacts) {
    ArrayNode json = JsonNodeFactory.instance.arrayNode();
    ContactRow.of(contacts, "", Order.STAKE, System.currentTimeMillis()).stream()
        .limit(MAX_PEERS)
        .forEach(
            row ->
                json.addArray()
                    .add(row.identity())
                    .add(row.version())
                    .add(row.client())
                    .add(row.stakeLamports() / LAMPORTS_PER_SOL)
                    .add(row.sockets().getOrDefault("gossip", "")));
    return json;
  }
}
