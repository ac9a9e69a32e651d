package org.vexor.masque.proxy.inbound;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.http.RequestHandler;
import org.vexor.masque.http2.Http2Connection;

/// Closes idle TCP connections that carry no tunnel, because they count against the connection
/// limit. Connections with tunnels have no such timeout; for those, TCP keepalive detects a dead
/// client.
final class IdleTimeouts {
  private IdleTimeouts() {}

  /// Closes an HTTP/1.1 connection unless its first request arrives within `timeout`.
  ///
  /// @return a handler that cancels the timeout and delegates to `handler`
  static RequestHandler withFirstRequestTimeout(
      Channel channel, Duration timeout, RequestHandler handler) {
    Future<?> timer = closeAfter(channel, timeout);
    return (stream, head) -> {
      boolean _ = timer.cancel(false);
      return handler.request(stream, head);
    };
  }

  /// Closes a channel after a timeout, unless the returned future is cancelled.
  static Future<?> closeAfter(Channel channel, Duration timeout) {
    Future<?> timer =
        channel
            .eventLoop()
            .schedule(
                () -> {
                  var _ = channel.close();
                },
                timeout.toNanos(),
                TimeUnit.NANOSECONDS);
    channel.closeFuture().addListener(_ -> timer.cancel(false));
    return timer;
  }

  /// Closes an HTTP/2 connection once it has no open streams and has received nothing for
  /// `timeout`.
  static void closeWhenIdle(Http2Connection connection, Duration timeout) {
    Channel channel = connection.channel();
    Future<?> idleCheck =
        channel
            .eventLoop()
            .scheduleWithFixedDelay(
                () -> {
                  long idleNs = System.nanoTime() - connection.lastReceivedNs();
                  if (connection.openStreams() == 0 && idleNs >= timeout.toNanos()) {
                    connection.refuseFurtherRequests();
                    connection.close();
                  }
                },
                timeout.toNanos(),
                timeout.toNanos() / 2,
                TimeUnit.NANOSECONDS);
    channel.closeFuture().addListener(_ -> idleCheck.cancel(false));
  }
}
