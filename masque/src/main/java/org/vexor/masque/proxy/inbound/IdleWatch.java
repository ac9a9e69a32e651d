package org.vexor.masque.proxy.inbound;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.http.RequestHandler;
import org.vexor.masque.http2.Http2Connection;

/// Idle timeouts for TCP connections without tunnels, which count against the connection limit.
/// Connections with tunnels rely on TCP keepalive.
final class IdleWatch {
  private IdleWatch() {}

  /// Closes an HTTP/1.1 connection unless a request arrives in time.
  ///
  /// @return a handler that cancels the timeout and delegates to `handler`
  static RequestHandler firstRequest(Channel channel, Duration patience, RequestHandler handler) {
    Future<?> end = end(channel, patience);
    return (stream, head) -> {
      boolean _ = end.cancel(false);
      return handler.request(stream, head);
    };
  }

  /// Closes a channel after a timeout, unless the returned future is cancelled.
  static Future<?> end(Channel channel, Duration patience) {
    Future<?> end =
        channel
            .eventLoop()
            .schedule(
                () -> {
                  var _ = channel.close();
                },
                patience.toNanos(),
                TimeUnit.NANOSECONDS);
    channel.closeFuture().addListener(_ -> end.cancel(false));
    return end;
  }

  /// Closes an HTTP/2 connection that has no streams and receives nothing for too long.
  static void streams(Http2Connection connection, Duration patience) {
    Channel channel = connection.channel();
    Future<?> looks =
        channel
            .eventLoop()
            .scheduleWithFixedDelay(
                () -> {
                  long silentNs = System.nanoTime() - connection.lastReceivedNs();
                  if (connection.openStreams() == 0 && silentNs >= patience.toNanos()) {
                    connection.refuseFurtherRequests();
                    connection.close();
                  }
                },
                patience.toNanos(),
                patience.toNanos() / 2,
                TimeUnit.NANOSECONDS);
    channel.closeFuture().addListener(_ -> looks.cancel(false));
  }
}
