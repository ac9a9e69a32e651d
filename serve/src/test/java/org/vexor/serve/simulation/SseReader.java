package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.vexor.serve.stream.SimulatedStreams;
import org.vexor.solana.Signature;
import org.vexor.turbine.store.ChainEntry;

/// A client of server-sent events that resumes with `Last-Event-ID`, as a browser does.
final class SseReader implements SimulatedClient {
  private static final Pattern EVENT =
      Pattern.compile("event: (\\w+)\ndata: (.*)(?:\nid: (\\d+))?");
  private static final JsonMapper JSON = new JsonMapper();

  private final ReceivedData receivedData;
  private @Nullable EmbeddedChannel channel;
  private long lastEventId = ScriptedChain.FIRST_SLOT;

  SseReader(ScriptedChain chain, Consumer<ChainEntry.Gap> checkUnavoidable) {
    receivedData = new ReceivedData("SSE", chain, false, checkUnavoidable);
  }

  @Override
  public boolean isConnected() {
    return channel != null;
  }

  @Override
  public void connect(SimulatedStreams streams, long slot) {
    receivedData.onConnected(lastEventId);
    var newChannel = new EmbeddedChannel();
    newChannel.pipeline().addLast(streams.sse().connection(newChannel));
    var request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/entries");
    request.headers().set("Last-Event-ID", lastEventId);
    newChannel.writeInbound(request);
    channel = newChannel;
  }

  @Override
  public void disconnect() {
    if (channel != null) {
      channel.finishAndReleaseAll();
      channel = null;
    }
  }

  @Override
  public void step(boolean isStalled) {
    EmbeddedChannel currentChannel = channel;
    if (currentChannel == null) {
      return;
    }
    assertTrue(currentChannel.isActive(), "the SSE connection must stay open");
    // Simulate a client that does not read by making the channel unwritable.
    currentChannel.unsafe().outboundBuffer().setUserDefinedWritability(1, !isStalled);
    currentChannel.runPendingTasks();
    for (Object message = currentChannel.readOutbound();
        message != null;
        message = currentChannel.readOutbound()) {
      if (message instanceof HttpContent content) {
        Matcher event = EVENT.matcher(content.content().toString(StandardCharsets.US_ASCII));
        content.release();
        if (event.find()) {
          receive(event);
        }
      }
    }
  }

  private void receive(Matcher event) {
    JsonNode data;
    try {
      data = JSON.readTree(event.group(2));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    long slot = data.path("slot").asLong();
    for (JsonNode transaction : data.path("transactions")) {
      receivedData.add(slot, Signature.fromBase58(transaction.path("signature").asText()));
    }
    if (event.group(1).equals("taken_back")) {
      receivedData.discard(slot);
    } else if (event.group(1).equals("gap")) {
      receivedData.onGap(data.path("first_slot").asLong(), data.path("last_slot").asLong());
    } else if (data.path("status").asText().equals("final")) {
      receivedData.onFinalized(slot);
    }
    if (event.group(3) != null) {
      lastEventId = Long.parseLong(event.group(3));
    }
  }

  @Override
  public void checkCaughtUp(long slot) {
    receivedData.checkNoUnreportedGapBefore(slot);
  }
}
