package org.vexor.serve.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.vexor.serve.stream.nats.Broker;

/// An in-memory JetStream stream. It outlives node restarts, and can simulate an outage, the loss
/// of its newest messages, and another publisher that sends blocks which will not be finalized.
final class SimulatedBroker implements Broker {
  private static final JsonMapper JSON = new JsonMapper();

  private final List<Broker.Message> stream = new ArrayList<>();
  private boolean isDown;
  private boolean isConnected;

  void setDown(boolean down) {
    isDown = down;
    isConnected &= !down;
  }

  /// Simulates a power failure that loses up to `maxLostMessages` of the newest messages. All
  /// messages up to and including the first `final` status count as already on disk, and are kept.
  /// If there is no such status, nothing is lost.
  void rollBack(int maxLostMessages) {
    isConnected = false;
    int durableCount = 0;
    while (durableCount < stream.size() && !stream.get(durableCount++).id().contains("final")) {}
    stream.subList(Math.max(durableCount, stream.size() - maxLostMessages), stream.size()).clear();
  }

  /// Simulates another node that publishes a batch of a block which will not be finalized.
  void publishFromOtherNode(ScriptedChain.Block losingBlock) {
    long slot = losingBlock.ref().slot();
    var _ =
        store(
            new Broker.Message(
                "vexor.entries",
                slot + ":32:rival",
                Map.of("Vexor-Slot", Long.toString(slot)),
                losingBlock.firstBatch()));
  }

  private Ack store(Broker.Message message) {
    for (int i = 0; i < stream.size(); i++) {
      if (stream.get(i).id().equals(message.id())) {
        return new Ack.Stored(i + 1, true);
      }
    }
    stream.add(message);
    return new Ack.Stored(stream.size(), false);
  }

  private void requireConnection() throws IOException {
    if (!isConnected) {
      throw new IOException("Connection refused");
    }
  }

  @Override
  public void connect() throws IOException {
    isConnected = !isDown;
    requireConnection();
  }

  @Override
  public List<Ack> publish(List<Broker.Message> messages) throws IOException {
    requireConnection();
    return messages.stream().map(this::store).toList();
  }

  @Override
  public long lastSequence() throws IOException {
    requireConnection();
    return stream.size();
  }

  @Override
  public Optional<String> idAt(long sequence) throws IOException {
    requireConnection();
    return Optional.of(stream.get((int) sequence - 1).id());
  }

  @Override
  public Optional<String> lastHeader(String subject, String name) throws IOException {
    requireConnection();
    return stream.reversed().stream()
        .filter(message -> message.subject().equals(subject))
        .findFirst()
        .map(message -> message.headers().get(name));
  }

  @Override
  public void disconnect() {
    isConnected = false;
  }

  /// Reads the whole stream into `receivedData`, as a consumer that follows docs/streams.md would.
  void consume(ReceivedData receivedData) throws IOException {
    Map<Long, String> replacements = new HashMap<>();
    for (Broker.Message message : stream) {
      if (message.subject().equals("vexor.entries")) {
        long slot = Long.parseLong(message.headers().getOrDefault("Vexor-Slot", ""));
        if (Objects.equals(replacements.get(slot), message.headers().get("Vexor-Block"))) {
          ReceivedData.signatures(message.data())
              .forEach(signature -> receivedData.add(slot, signature));
        }
        continue;
      }
      JsonNode status = JSON.readTree(message.data());
      long slot = status.path("slot").asLong();
      switch (status.path("status").asText()) {
        case "replaced" -> {
          replacements.put(slot, status.path("block_id").asText());
          receivedData.discard(slot);
        }
        case "gap" -> receivedData.onGap(status.path("first_slot").asLong(), slot);
        case "final" -> receivedData.onFinalized(slot);
        default -> {}
      }
    }
  }
}
