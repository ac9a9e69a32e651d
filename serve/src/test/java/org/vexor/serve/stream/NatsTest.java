package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.serve.stream.StreamRig.await;

import io.nats.client.Connection;
import io.nats.client.Nats;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.vexor.examples.nats.Checkpoint;
import org.vexor.examples.nats.FinalizedBlockReader;
import org.vexor.examples.nats.NatsConsumer;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.serve.stream.nats.NatsConfig;
import org.vexor.serve.stream.nats.NatsCredentials;

/// Tests the NATS output against a real server. The simulation tests cover more kinds of fault.
final class NatsTest extends NatsServerFixture {
  @Test
  void twoNodesPublishEachMessageOnceDespiteAnOutage() throws Exception {
    startServer("");
    try (var firstNode = startNode("one", true);
        var secondNode = startNode("other", false)) {
      for (int slot = 10; slot < 30; slot++) {
        firstNode.receiveAndFinalize(TestBlock.of(slot, slot - 1));
        secondNode.receiveAndFinalize(TestBlock.of(slot, slot - 1));
        if (slot == 15) {
          awaitStream("final:15");
          killServer();
        }
      }
      startServer("");
      awaitStream("final:29");
      await(() -> firstNode.metric("nats", "waiting") + secondNode.metric("nats", "waiting") == 0);
      List<String> messages = List.of(streamContents().split(" ", -1));
      for (int slot = 10; slot < 30; slot++) {
        assertEquals(
            List.of("" + slot, "" + slot, "" + slot, "complete:" + slot, "final:" + slot),
            messages.stream()
                .filter(Pattern.compile("(\\w+:)?" + slot).asMatchPredicate())
                .toList());
      }
    }
  }

  @Test
  void aBlockPublishedByAnotherNodeIsReplacedByTheFinalizedOne() throws Exception {
    startServer("");
    try (var nodeWithOtherBlock = startNode("loser", false)) {
      // Only the first two FEC sets: the block's header and its first batch.
      nodeWithOtherBlock.receive(
          TestBlock.of(10, 9, List.of(), TestBlock.transfers(1)).shreds().subList(0, 64));
      // A substring would also match the error "stream not found [10059]".
      await(() -> List.of(streamContents().split(" ", -1)).contains("10"));
    }
    try (var nodeWithFinalizedBlock = startNode("winner", false)) {
      nodeWithFinalizedBlock.receiveAndFinalize(TestBlock.of(10, 9));
      awaitStream("replaced:10 10* 10* 10* complete:10 final:10");
    }
  }

  @Test
  void anOversizedBatchCausesAGapOnlyForItsSlot() throws Exception {
    startServer("max_payload: 8192");
    try (var node = startNode("node", true)) {
      List.of(TestBlock.of(9, 8), TestBlock.large(10, 1, 100), TestBlock.of(11, 10))
          .forEach(node::receiveAndFinalize);
      awaitStream("final:11");
      String contents = streamContents();
      assertTrue(contents.contains("gap:10") && !contents.contains("complete:10"), contents);
      assertEquals(1, node.metric("nats", "lost_slots"));
      await(() -> node.componentStatus("nats").state() == ComponentStatus.State.DEGRADED);
    }
  }

  @Test
  void blocksStoredDuringAnOutageArePublishedAfterARestart() throws Exception {
    try (var node = startNode("node", true)) {
      node.receiveAndFinalize(TestBlock.of(10, 9));
    }
    startServer("");
    try (var _ = startNode("node", true)) {
      awaitStream("10 10 10 complete:10 final:10");
    }
  }

  @Test
  void aDeletedStreamWithASizeLimitContinuesAfterAGap() throws Exception {
    startServer("");
    try (var node = startNode("node", true)) {
      node.receiveAndFinalize(TestBlock.of(10, 9));
      awaitStream("final:10");
      Connection admin = Nats.connect("nats://127.0.0.1:" + port);
      assertTrue(admin.jetStreamManagement().deleteStream("vexor"));
      admin.close();
      node.receiveAndFinalize(TestBlock.of(11, 10));
      await(() -> streamContents().matches("gap:10 .*final:11"));
    }
  }

  @Test
  void anNKeyWithTheDocumentedPermissionsPublishesToADomain() throws Exception {
    Path seedFile = Files.writeString(directory.resolve("user.nk"), "SU" + "A".repeat(56) + "\n");
    startServer(
        """
        authorization { users: [{user: admin, password: secret}, {nkey: %s, permissions: {
          subscribe: "_INBOX.>",
          publish: ["vexor.>", "$JS.API.STREAM.*.vexor", "$JS.API.STREAM.MSG.GET.vexor",
            "$JS.API.CONSUMER.CREATE.vexor", "$JS.API.CONSUMER.MSG.NEXT.vexor.*"]}}]}"""
            .formatted(new String(new NatsCredentials(seedFile).getID())));
    NatsConfig configWithoutDomain = config("", Optional.of(seedFile));
    var config =
        new NatsConfig(
            configWithoutDomain.servers(),
            "vexor",
            Optional.of(seedFile),
            Optional.empty(),
            Optional.of("hub"),
            1,
            configWithoutDomain.maxBytes());
    try (var node = startNode("node", config, true)) {
      node.receiveAndFinalize(TestBlock.of(10, 9));
      awaitStream("final:10");
    }
  }

  @Test
  void theReferenceConsumerGetsFinalizedBlocksAndGapsWithTheDocumentedPermissions()
      throws Exception {
    startServerWithUsers(documentedPermissions("node"));
    NatsConfig config = config("node:n@", Optional.empty());
    try (var node = startNode("first", config, false)) {
      node.receiveAndFinalize(TestBlock.of(10, 9));
      node.receive(TestBlock.of(11, 10, List.of(), TestBlock.transfers(1)).shreds());
      awaitStream("complete:11");
    }
    try (var node = startNode("second", config, false)) {
      node.receiveAndFinalize(TestBlock.of(11, 10));
      awaitStream("replaced:11 11* 11* 11* complete:11 final:11");
      assertEquals(ComponentStatus.State.READY, node.componentStatus("nats").state());
    }
    try (var node = startNode("third", config, false)) {
      node.receiveAndFinalize(TestBlock.of(16, 14, TestBlock.transfers(2), TestBlock.transfers(3)));
      awaitStream("final:16");
    }
    BlockingQueue<String> received = new LinkedBlockingQueue<>();
    var listener =
        new FinalizedBlockReader.Listener() {
          @Override
          public void onBlock(FinalizedBlockReader.Block block, Checkpoint checkpoint) {
            received.add(block.slot() + " with " + block.batches().size());
          }

          @Override
          public void onGap(long firstSlot, long lastSlot, Checkpoint checkpoint) {
            received.add("gap " + firstSlot + "-" + lastSlot);
          }
        };
    try (var executor = Executors.newSingleThreadExecutor()) {
      Future<?> consumer =
          executor.submit(
              () -> {
                NatsConsumer.consume(
                    "nats://consumer:c@127.0.0.1:" + port, "vexor", Checkpoint.at(11), listener);
                return null;
              });
      try {
        await(() -> received.size() >= 3 || consumer.isDone());
        assertEquals(
            List.of("11 with 3", "gap 12-14", "16 with 2"),
            List.copyOf(received),
            consumer::toString);
      } finally {
        consumer.cancel(true);
      }
    }
  }

  @Test
  void withoutConsumerPermissionsTheNodeIsDegradedAndStillReportsGaps() throws Exception {
    startServerWithUsers(
        List.of("vexor.>", "$JS.API.STREAM.*.vexor", "$JS.API.STREAM.MSG.GET.vexor"));
    for (int slot : List.of(10, 15)) {
      try (var node = startNode("node" + slot, config("node:n@", Optional.empty()), false)) {
        node.receiveAndFinalize(TestBlock.of(slot, slot - 1));
        awaitStream("final:" + slot);
        assertEquals(ComponentStatus.State.DEGRADED, node.componentStatus("nats").state());
        assertTrue(node.componentStatus("nats").reason().contains("CONSUMER.CREATE"));
      }
    }
    awaitStream("final:10 gap:14 15");
  }

  @Test
  void followsMoreMessagesThanOnePullRequestCovers() throws Exception {
    startServer("");
    try (var node = startNode("node", false)) {
      node.receiveAndFinalize(TestBlock.of(10, 9));
      awaitStream("final:10");
      Connection other = Nats.connect("nats://127.0.0.1:" + port);
      try {
        for (int i = 0; i < 10_000; i++) {
          other.publish("vexor.other", new byte[1]);
        }
        var _ = other.jetStream().publish("vexor.other", new byte[1]);
      } finally {
        other.close();
      }
      node.receiveAndFinalize(TestBlock.of(11, 10));
      await(
          () -> {
            assertEquals(ComponentStatus.State.READY, node.componentStatus("nats").state());
            return node.metric("nats", "published") == 10;
          });
    }
  }

  @Test
  void theStatusShowsTheServerErrorButNotThePassword() throws Exception {
    startServer(
        "authorization { users: [{user: u, password: hidden, permissions: {publish: \"vexor.>\"}}] }");
    try (var node = startNode("node", config("u:hidden@", Optional.empty()), false)) {
      await(() -> node.componentStatus("nats").reason().contains("Permissions Violation"));
      assertTrue(node.componentStatus("nats").action().contains("permissions"));
      assertFalse(node.componentStatus("nats").toString().contains("hidden"));
    }
  }
}
