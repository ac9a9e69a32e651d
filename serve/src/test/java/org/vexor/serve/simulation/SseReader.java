package org.vexor.serve.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Signature;

/// A client of server-sent events that resumes with `Last-Event-ID`, as a browser does.
final class SseReader implements SimulatedClient {
  private static final Pattern EVENT =
      Pattern.compile("event: (\\w+)\ndata: (.*)(?:\nid: (\\d+))?");
  private static final JsonMapper JSON = new JsonMapper();

  private final NodeObserver node;
  private final ReceivedData data;
  private StreamTransport.@Nullable Connection connection;
  private long lastEventId = ScriptedChain.FIRST_SLOT;

  /// The cluster's slot when the current connection began.
  private long connectionSlot;

  private boolean hasStalled;

  SseReader(NodeObserver node) {
    this.node = node;
    data =
        new ReceivedData(
            "SSE",
            node.chain,
            ReceivedData.Order.ARRIVAL,
            false,
            slot -> node.mayLack(slot) || (!node.hasLedger() && slot <= connectionSlot));
  }

  @Override
  public boolean isConnected() {
    return connection != null;
  }

  @Override
  public void connect(StreamTransport transport) {
    data.resumeAt(lastEventId);
    connectionSlot = node.clusterSlot();
    hasStalled = false;
    connection = transport.events(lastEventId, this::receive);
  }

  @Override
  public void disconnect() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }

  @Override
  public void step(boolean isStalled) {
    hasStalled |= isStalled;
    if (connection != null && connection.poll(isStalled).isPresent()) {
      data.check(
          node.hasLedger() ? node.hadReadErrorsSince(connectionSlot) : hasStalled,
          () -> "the node closed the connection without cause");
      disconnect();
    }
  }

  private void receive(String text) {
    Matcher event = EVENT.matcher(text);
    if (!event.find()) {
      data.note(text.strip());
      return;
    }
    JsonNode json = parse(event.group(2));
    long slot = json.path("slot").asLong();
    switch (event.group(1)) {
      case "entries" -> {
        for (JsonNode transaction : json.path("transactions")) {
          Signature signature = Signature.fromBase58(transaction.path("signature").asText());
          data.add(slot, signature, json.path("first_shred").asLong());
        }
      }
      case "taken_back" -> {
        if (json.has("before_shred")) {
          data.discardBefore(slot, json.path("before_shred").asLong());
        } else {
          data.discard(slot);
        }
      }
      case "gap" -> data.onGap(json.path("first_slot").asLong(), json.path("last_slot").asLong());
      default -> {
        if (json.path("status").asText().equals("final")) {
          data.onFinalized(slot);
        } else {
          data.onComplete(slot);
        }
      }
    }
    if (event.group(3) != null) {
      // A client that reconnects now will never receive the slots before this ID.
      lastEventId = Long.parseLong(event.group(3));
      data.note("id " + lastEventId);
      if (json.path("status").asText().equals("complete")) {
        // Without verified finality, a block before this ID may still be repaired or replaced.
        data.check(lastEventId <= node.clusterSlot() + 1, () -> "the ID is ahead of the cluster");
      } else {
        data.checkHoldsBlocksBefore(lastEventId);
      }
    }
  }

  private static JsonNode parse(String json) {
    try {
      return JSON.readTree(json);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public Optional<String> backlog(long slot) {
    return data.backlog(slot);
  }
}
