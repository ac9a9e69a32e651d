package org.vexor.serve.dashboard;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.vexor.serve.http.EventSource;
import org.vexor.serve.http.HttpCall;
import org.vexor.serve.http.SocketClient;

/// Removes the names and addresses of stream subscribers and proxy clients from a dashboard's
/// events, unless the viewer's request [is local][HttpCall#isLocal]. Thread-safe.
final class RedactingSource implements EventSource {
  private static final List<String> TOPICS = List.of("subscribers", "clients");
  private static final List<String> FIELDS = List.of("name", "address");
  private static final JsonMapper MAPPER = new JsonMapper();

  private final EventSource source;
  private final Map<SocketClient, SocketClient> subscriberByViewer = new ConcurrentHashMap<>();

  RedactingSource(EventSource source) {
    this.source = source;
  }

  @Override
  public void onConnect(HttpCall call, SocketClient viewer) {
    SocketClient subscriber = call.isLocal() ? viewer : new RedactingClient(viewer);
    subscriberByViewer.put(viewer, subscriber);
    source.onConnect(call, subscriber);
  }

  @Override
  public void onDisconnect(SocketClient viewer) {
    SocketClient subscriber = subscriberByViewer.remove(viewer);
    if (subscriber != null) {
      source.onDisconnect(subscriber);
    }
  }

  private record RedactingClient(SocketClient viewer) implements SocketClient {
    @Override
    public void send(String event) {
      for (String topic : TOPICS) {
        String prefix = TopicPublisher.eventPrefix(topic);
        if (event.startsWith(prefix)) {
          sendRedacted(topic, event.substring(prefix.length()));
          return;
        }
      }
      viewer.send(event);
    }

    private void sendRedacted(String topic, String data) {
      try {
        JsonNode value = MAPPER.readTree(data);
        for (JsonNode row : value.path("list")) {
          if (row instanceof ObjectNode object) {
            object.remove(FIELDS);
          }
        }
        viewer.send(TopicPublisher.event(topic, value.toString()));
      } catch (JacksonException e) {
        viewer.closeWithError("the topic " + topic + " is not valid JSON");
      }
    }

    @Override
    public void close() {
      viewer.close();
    }
  }
}
