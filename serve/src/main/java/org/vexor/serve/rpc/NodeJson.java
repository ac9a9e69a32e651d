package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/// Builds the result of `getClusterNodes`.
public final class NodeJson {
  private NodeJson() {}

  public static ArrayNode of(List<RpcNode> nodes) {
    ArrayNode json = JsonNodeFactory.instance.arrayNode();
    nodes.forEach(node -> json.add(entry(node)));
    return json;
  }

  private static ObjectNode entry(RpcNode node) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("pubkey", node.identity().toString());
    put(json, "gossip", node.gossip());
    put(json, "tvu", node.tvu());
    // The UDP TPU ports are obsolete, but client SDKs require these two members to be present.
    json.putNull("tpu").putNull("tpuForwards");
    put(json, "tpuForwardsQuic", node.tpuForwardsQuic());
    put(json, "tpuQuic", node.tpuQuic());
    put(json, "tpuVote", node.tpuVote());
    put(json, "serveRepair", node.serveRepair());
    put(json, "pubsub", node.pubsub());
    put(json, "rpc", node.rpc());
    json.put("version", node.version().orElse(null));
    json.put("clientId", node.clientId().orElse(null));
    if (node.featureSet().isPresent()) {
      json.put("featureSet", node.featureSet().getAsLong());
    } else {
      json.putNull("featureSet");
    }
    return json.put("shredVersion", node.shredVersion());
  }

  private static void put(ObjectNode json, String name, Optional<InetSocketAddress> address) {
    json.put(name, address.map(NodeJson::hostAndPort).orElse(null));
  }

  private static String hostAndPort(InetSocketAddress address) {
    String host = address.getAddress().getHostAddress();
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
  }
}
