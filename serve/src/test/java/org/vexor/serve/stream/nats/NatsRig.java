package org.vexor.serve.stream.nats;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.examples.nats.Checkpoint;
import org.vexor.examples.nats.FinalizedBlockReader;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.serve.simulation.SimulatedBroker;
import org.vexor.serve.stream.history.FeedRig;

/// Publishers and the reference consumer of one simulated stream, on one thread.
final class NatsRig implements AutoCloseable {
  private static final JsonMapper JSON = new JsonMapper();
  private static final NatsConfig CONFIG =
      new NatsConfig(
          List.of(),
          "vexor",
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          1,
          Optional.empty());

  enum Mode {
    LEDGER,
    NO_LEDGER,
    LEDGER_WITHOUT_FINALITY
  }

  /// A node with a NATS output.
  final class Node {
    final FeedRig streams;
    final SimulatedBroker.Connection connection = broker.connection();
    final NatsFeed feed;
    private final ArrayDeque<Runnable> streamTasks = new ArrayDeque<>();

    private Node(String name, Mode mode) throws IOException {
      streams = new FeedRig(directory.resolve(name), mode != Mode.NO_LEDGER, 1 << 20, 1 << 20);
      streams.verifiesFinality = mode != Mode.LEDGER_WITHOUT_FINALITY;
      feed = new NatsFeed(CONFIG, connection, streams.history, streamTasks::add);
    }

    /// Receives and finalizes consecutive blocks, without publishing them.
    Node chain(long firstSlot, long lastSlot) throws IOException {
      for (long slot = firstSlot; slot <= lastSlot; slot++) {
        streams.finalizeBlock(streams.receive(slot, slot - 1));
      }
      return this;
    }

    /// Receives consecutive blocks, without publishing them.
    Node receive(long firstSlot, long lastSlot) throws IOException {
      for (long slot = firstSlot; slot <= lastSlot; slot++) {
        var _ = streams.receive(slot, slot - 1);
      }
      return this;
    }

    /// Runs the timers and the publisher for six seconds, which covers a replay's wait for a block.
    Node publish() throws InterruptedException {
      for (int tick = 0; tick < 60; tick++) {
        boolean _ = feed.publish(0);
        streams.run(
            () -> {
              while (!streamTasks.isEmpty()) {
                streamTasks.remove().run();
              }
              feed.tick();
            });
        streams.tick(1);
      }
      return this;
    }

    void stop() throws IOException {
      feed.saveCheckpoint();
      streams.close();
      nodes.remove(this);
    }

    ComponentStatus status() {
      return feed.status().getFirst();
    }

    long metric(String name) {
      return status().metrics().getOrDefault(name, -1).longValue();
    }
  }

  final SimulatedBroker broker = new SimulatedBroker(() -> 0);

  /// The last checkpoint that the reference consumer passed to its listener.
  Checkpoint storedCheckpoint = Checkpoint.at(-1);

  private final Path directory;
  private final List<Node> nodes = new ArrayList<>();

  NatsRig(Path directory) {
    this.directory = directory;
  }

  /// Starts a node, with the ledger of any earlier node of this name.
  Node start(String name, Mode mode) throws IOException {
    nodes.add(new Node(name, mode));
    return nodes.getLast();
  }

  /// The statuses in the stream with one of these names, as `STATUS:SLOT` or `gap:FIRST-LAST`.
  String statuses(String... names) throws IOException {
    List<String> found = new ArrayList<>();
    for (Broker.Message message : broker.messagesFrom(1).values()) {
      if (message.subject().equals("vexor.slots")) {
        JsonNode json = JSON.readTree(message.data());
        String name = json.path("status").asText();
        String first = json.has("first_slot") ? json.path("first_slot") + "-" : "";
        if (List.of(names).contains(name)) {
          found.add(name + ":" + first + json.path("slot"));
        }
      }
    }
    return String.join(" ", found);
  }

  /// Deletes every status with this name from the stream.
  void deleteStatus(String name) {
    broker
        .messagesFrom(1)
        .forEach(
            (sequence, message) -> {
              if (message.id().contains(name)) {
                broker.deleteMessage(sequence);
              }
            });
  }

  /// What the reference consumer receives: `SLOT` for a block, and `FIRST-LAST` for a gap.
  String consume(long firstSlot) throws IOException, InterruptedException {
    storedCheckpoint = Checkpoint.at(firstSlot);
    return resume();
  }

  /// What the reference consumer receives after a restart at [#storedCheckpoint].
  String resume() throws IOException, InterruptedException {
    List<String> received = new ArrayList<>();
    var listener =
        new FinalizedBlockReader.Listener() {
          @Override
          public void onBlock(FinalizedBlockReader.Block block, Checkpoint checkpoint) {
            storedCheckpoint = checkpoint;
            received.add(Long.toString(block.slot()));
          }

          @Override
          public void onGap(long first, long last, Checkpoint checkpoint) {
            storedCheckpoint = checkpoint;
            received.add(first + "-" + last);
          }
        };
    long _ = broker.readFrom(1, broker.reader(storedCheckpoint, listener));
    return String.join(" ", received);
  }

  @Override
  public void close() {
    nodes.forEach(node -> node.streams.close());
  }
}
