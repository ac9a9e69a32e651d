package org.vexor.masque.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.vexor.masque.http1.Http1Connection;

/// Tests that a request fails if it gets no response within 30 seconds.
final class ResponseTimeoutTest {
  @Test
  void failsARequestWithoutAResponse() {
    var channel = new EmbeddedChannel();
    channel.freezeTime();
    var tunnel = new RecordedTunnel();
    Http1Connection.request(channel, RequestHead.connectTcp("a:1", FieldLines.EMPTY), tunnel);
    channel.advanceTimeBy(29, TimeUnit.SECONDS);
    channel.runScheduledPendingTasks();
    assertFalse(tunnel.failure.isDone());
    channel.advanceTimeBy(2, TimeUnit.SECONDS);
    channel.runScheduledPendingTasks();
    assertEquals(RequestFailure.Kind.STREAM, tunnel.failure.join().kind());
    assertFalse(channel.isOpen());
    channel.finishAndReleaseAll();
  }
}
