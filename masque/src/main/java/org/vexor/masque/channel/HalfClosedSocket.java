package org.vexor.masque.channel;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.AbstractNioChannel;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Tells a peer that has closed its socket from one that only stopped sending; both send a FIN.
/// Linux forgets a closed socket after 60 s, and then answers a TCP keepalive with a reset.
public final class HalfClosedSocket {
  private static final System.Logger LOG = System.getLogger(HalfClosedSocket.class.getName());

  private static final int PROBE_SECONDS = 10;

  /// Linux's maximum, so that a peer that waits survives an outage of 20 minutes.
  private static final int MAX_PROBES = 127;

  private static final int CHECK_SECONDS = 5;

  /// In `tcp_info`.
  private static final int TCP_CLOSE = 7;

  private HalfClosedSocket() {}

  /// Closes a channel that has received a FIN once its peer is gone. Call it on the event loop.
  public static void closeWhenAbandoned(Channel channel) {
    if (!channel.isOpen() || channel.eventLoop().isShuttingDown()) {
      return;
    }
    TcpKeepAlive.enable(channel, PROBE_SECONDS, PROBE_SECONDS, MAX_PROBES);
    Future<?> checks =
        channel
            .eventLoop()
            .scheduleWithFixedDelay(
                () -> check(channel), CHECK_SECONDS, CHECK_SECONDS, TimeUnit.SECONDS);
    channel.closeFuture().addListener(_ -> checks.cancel(false));
  }

  private static void check(Channel channel) {
    try {
      if (isReset(channel)) {
        var _ = channel.close();
      }
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, () -> "cannot check the half-closed " + channel, e);
    }
  }

  /// After a FIN, neither a read nor the event loop reports a reset.
  private static boolean isReset(Channel channel) throws IOException {
    if (channel instanceof EpollSocketChannel epoll) {
      return epoll.tcpInfo().state() == TCP_CLOSE;
    }
    if (!(channel instanceof AbstractNioChannel nio)) {
      return false;
    }
    // A connected socket is selected for OP_CONNECT only after an error or a hang-up.
    try (Selector selector = Selector.open()) {
      nio.unsafe().ch().register(selector, SelectionKey.OP_CONNECT);
      return selector.selectNow() > 0;
    }
  }
}
