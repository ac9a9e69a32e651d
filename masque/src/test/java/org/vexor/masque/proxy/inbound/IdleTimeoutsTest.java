package org.vexor.masque.proxy.inbound;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.vexor.masque.http.RequestHandler;
import org.vexor.masque.http1.Http1Connection;
import org.vexor.masque.http2.Http2Connection;
import org.vexor.masque.http2.Http2Options;

/// Tests the timeouts that close TCP connections without tunnels.
final class IdleTimeoutsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /// A handler that fails if it is called. No test here completes a request.
  private static final RequestHandler FAILING_HANDLER =
      (_, _) -> {
        throw new IllegalStateException("the request handler must not be called");
      };

  private static EmbeddedChannel http1ChannelAfterReceiving(String input) {
    var channel = new EmbeddedChannel();
    Http1Connection.server(
        channel, IdleTimeouts.withFirstRequestTimeout(channel, TIMEOUT, FAILING_HANDLER));
    boolean _ = channel.writeInbound(Unpooled.copiedBuffer(input, StandardCharsets.US_ASCII));
    return channel;
  }

  private static void advance(EmbeddedChannel channel, Duration elapsed) {
    channel.advanceTimeBy(elapsed.toMillis(), TimeUnit.MILLISECONDS);
    long _ = channel.runScheduledPendingTasks();
  }

  @Test
  void anIncompleteRequestTimesOut() {
    EmbeddedChannel channel = http1ChannelAfterReceiving("CONNECT 127.0.0.1:21");
    advance(channel, TIMEOUT.minusSeconds(1));
    assertTrue(channel.isOpen());
    advance(channel, Duration.ofSeconds(1));
    assertFalse(channel.isOpen());
  }

  @Test
  void closesAnHttp2ConnectionWithoutStreams() {
    var channel = new EmbeddedChannel();
    Http2Connection connection =
        Http2Connection.server(channel, Http2Options.SERVER, FAILING_HANDLER);
    IdleTimeouts.closeWhenIdle(connection, Duration.ZERO.plusNanos(2));
    advance(channel, Duration.ofMillis(1));
    assertFalse(channel.isOpen());
  }
}
