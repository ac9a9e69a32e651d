package org.vexor.turbine.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;
import org.vexor.turbine.ShredFixtures;
import org.vexor.turbine.shred.ShredKind;

final class TurbineTreeTest {
  private static List<TreeNode> contacts() {
    List<TreeNode> nodes = new ArrayList<>();
    for (JsonNode node : ShredFixtures.json("alpenglow/turbine-contacts.json")) {
      nodes.add(
          new TreeNode(
              Pubkey.fromBase58(node.get("pubkey").asText()),
              node.path("stake").asLong(),
              Optional.ofNullable(node.get("tvu")).map(tvu -> Endpoint.parse(tvu.asText()))));
    }
    return nodes;
  }

  /// The fixture holds the parent of each of 200 nodes, as Agave's code computes it on that node.
  @Test
  void treesMatchAgave() {
    List<TreeNode> contacts = contacts();
    Map<Integer, TurbineTree> trees = new HashMap<>();
    for (JsonNode shred : ShredFixtures.json("alpenglow/turbine.json")) {
      Pubkey leader = Pubkey.fromBase58(shred.get("leader").asText());
      long slot = shred.get("slot").asLong();
      int index = shred.get("index").asInt();
      ShredKind kind = shred.get("type").asText().equals("data") ? ShredKind.DATA : ShredKind.CODE;
      TurbineTree tree =
          trees.computeIfAbsent(
              shred.get("fanout").asInt(), fanout -> new TurbineTree(contacts, fanout, true));
      assertEquals(
          shred.get("root").asText(),
          tree.root(leader, slot, index, kind).orElseThrow().identity().toString());
      for (int i = 0; i < contacts.size(); i++) {
        JsonNode parent = shred.get("parents").get(i);
        if (parent.isNull()) {
          continue; // the node has no address, or is the leader
        }
        assertTrue(tree.find(contacts.get(i).identity(), leader, slot, index, kind));
        assertEquals(
            parent.asInt() < 0
                ? Optional.empty()
                : Optional.of(contacts.get(parent.asInt()).identity()),
            tree.parent().map(TreeNode::identity));
      }
      tree.find(Pubkey.fromBase58(shred.get("node").asText()), leader, slot, index, kind);
      assertEquals(shred.get("distance").asInt(), tree.distance());
      List<String> children = new ArrayList<>();
      for (int i = 0; i < tree.children(); i++) {
        if (tree.child(i).tvu().isPresent()) {
          children.add(tree.child(i).identity().toString());
        }
      }
      List<String> expected = new ArrayList<>();
      shred.get("children").forEach(child -> expected.add(child.asText()));
      assertEquals(expected, children);
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 3", "2, 3", "300, 200", "5000, 200", "700, 7"})
  void reachesEveryNodeOnce(int count, int fanout) {
    List<TreeNode> nodes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] key = new byte[32];
      key[0] = (byte) i;
      key[1] = (byte) (i >> 8);
      nodes.add(
          new TreeNode(
              Pubkey.of(key),
              i % 5 * 1_000L,
              Optional.of(new Endpoint(0, 0xffff_0a00_0000L + i, 9))));
    }
    Pubkey leader = nodes.getFirst().identity();
    TurbineTree tree = new TurbineTree(nodes, fanout, true);
    List<Pubkey> layer = new ArrayList<>();
    tree.root(leader, 9, 1, ShredKind.CODE).ifPresent(root -> layer.add(root.identity()));
    Set<Pubkey> reached = new HashSet<>(layer);
    for (int distance = 0; !layer.isEmpty(); distance++) {
      List<Pubkey> next = new ArrayList<>();
      for (Pubkey node : layer) {
        // Stop once all nodes are reached. The rest are leaves, and each query is expensive.
        if ((long) reached.size() == count - 1) {
          break;
        }
        assertTrue(tree.find(node, leader, 9, 1, ShredKind.CODE));
        assertEquals(distance, tree.distance());
        int children = tree.children();
        assertEquals(children > 0, tree.findChildren(node, leader, 9, 1, ShredKind.CODE));
        for (int i = 0; i < children; i++) {
          assertTrue(reached.add(tree.child(i).identity()));
          next.add(tree.child(i).identity());
        }
      }
      layer.clear();
      layer.addAll(next);
    }
    assertEquals(count - 1, reached.size());
    assertFalse(tree.find(leader, leader, 9, 1, ShredKind.CODE));
  }

  @Test
  void sendsToOneNodePerIpAddress() {
    List<TreeNode> nodes = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      byte[] key = {
        (byte) i, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0,
        0, 0, 0, 0
      };
      nodes.add(
          new TreeNode(Pubkey.of(key), i == 3 ? 0 : i, Optional.of(Endpoint.loopback(8000 + i))));
    }
    assertEquals(List.of(2), reachable(new TurbineTree(nodes), nodes));
    assertEquals(List.of(1, 2, 3), reachable(new TurbineTree(nodes, 5, false), nodes));
  }

  /// Returns the nodes that receive any shred, each identified by the first byte of its key.
  private static List<Integer> reachable(TurbineTree tree, List<TreeNode> nodes) {
    Set<Pubkey> recipients = new HashSet<>();
    for (int index = 0; index < 200; index++) {
      tree.root(Pubkey.ZERO, 1, index, ShredKind.DATA)
          .filter(root -> root.tvu().isPresent())
          .ifPresent(root -> recipients.add(root.identity()));
      for (TreeNode node : nodes) {
        if (tree.find(node.identity(), Pubkey.ZERO, 1, index, ShredKind.DATA)) {
          for (int i = 0; i < tree.children(); i++) {
            if (tree.child(i).tvu().isPresent()) {
              recipients.add(tree.child(i).identity());
            }
          }
        }
      }
    }
    return recipients.stream().map(key -> (int) key.byteAt(0)).sorted().toList();
  }
}
