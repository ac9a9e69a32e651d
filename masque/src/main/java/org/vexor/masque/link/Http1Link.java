package org.vexor.masque.link;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannelConfig;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.channel.TcpKeepAlive;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http1.Http1Connection;
import org.vexor.quic.AsyncSemaphore;

/// A [ProxyLink] over HTTP/1.1, which opens one connection per request. The link counts as closed
/// as soon as one connection attempt fails, or the host's address changes.
final class Http1Link implements ProxyLink {
  /// The limit on concurrent dials (connection attempts). Hundreds at once would all time out on a
  /// busy host.
  static final int MAX_CONCURRENT_DIALS = 32;

  /// A UDP or IP tunnel whose data stays unacknowledged this long is reopened, as after a NAT has
  /// lost its mapping. HTTP/1.1 has no PING that would show it.
  private static final int UNACKNOWLEDGED_TIMEOUT_MS = 10_000;

  private final Supplier<CompletionStage<Channel>> connectionFactory;

  /// The connection that was established when the link was created, until a request takes it.
  private final AtomicReference<@Nullable Channel> spareChannel;

  /// An asynchronous semaphore that enforces [#MAX_CONCURRENT_DIALS].
  private final AsyncSemaphore dialLimiter;

  private final @Nullable SocketAddress initialLocalAddress;
  private final @Nullable SocketAddress initialRemoteAddress;
  private final CompletableFuture<String> closed = new CompletableFuture<>();

  /// Creates a link.
  ///
  /// @param initialChannel an established connection, which is used for the first request
  /// @param connectionFactory opens another connection on each call
  Http1Link(Channel initialChannel, Supplier<CompletionStage<Channel>> connectionFactory) {
    this.connectionFactory = connectionFactory;
    this.spareChannel = new AtomicReference<>(initialChannel);
    this.initialLocalAddress = initialChannel.localAddress();
    this.initialRemoteAddress = initialChannel.remoteAddress();
    this.dialLimiter = new AsyncSemaphore(MAX_CONCURRENT_DIALS, initialChannel.eventLoop());
  }

  @Override
  public HttpVersion version() {
    return HttpVersion.HTTP_1_1;
  }

  @Override
  public void request(RequestHead head, ResponseHandler handler) {
    Channel initialChannel = spareChannel.getAndSet(null);
    if (initialChannel != null && initialChannel.isActive()) {
      send(initialChannel, head, handler);
      return;
    }
    dialLimiter.acquire(() -> dial(head, handler));
  }

  private void dial(RequestHead head, ResponseHandler handler) {
    var _ =
        connectionFactory
            .get()
            .whenComplete(
                (channel, failure) -> {
                  dialLimiter.release();
                  if (failure == null) {
                    closeIfRoamed(channel);
                    send(channel, head, handler);
                  } else {
                    String reason = DialException.reason(failure);
                    closed.complete(reason);
                    handler.failed(new RequestFailure(RequestFailure.Kind.CONNECTION, 0, reason));
                  }
                });
  }

  /// Closes the link if the host's address has changed, which breaks its earlier connections.
  private void closeIfRoamed(Channel channel) {
    if (channel.localAddress() instanceof InetSocketAddress now
        && initialLocalAddress instanceof InetSocketAddress before
        && !now.getAddress().equals(before.getAddress())
        && Objects.equals(channel.remoteAddress(), initialRemoteAddress)) {
      closed.complete("this host's address has changed");
    }
  }

  private static void send(Channel channel, RequestHead head, ResponseHandler handler) {
    // Not for a TCP tunnel, whose receiver may stop reading for any time. The JDK lacks the option.
    if (head.protocol().isPresent()
        && channel.isActive()
        && channel.config() instanceof EpollSocketChannelConfig config) {
      config.setTcpUserTimeout(UNACKNOWLEDGED_TIMEOUT_MS);
    }
    channel
        .eventLoop()
        .execute(
            () -> {
              TcpKeepAlive.enable(channel);
              Http1Connection.request(channel, head, handler);
            });
  }

  @Override
  public CompletionStage<String> closed() {
    return closed.minimalCompletionStage();
  }

  /// Sends no probe, because there is no shared connection to test. The proxy counts as alive until
  /// the link closes.
  @Override
  public long probe(long nowNs) {
    return 0;
  }

  @Override
  public void close(String reason) {
    closed.complete(reason);
    Channel initialChannel = spareChannel.getAndSet(null);
    if (initialChannel != null) {
      var _ = initialChannel.close();
    }
  }

  @Override
  public String toString() {
    return "HTTP/1.1";
  }
}
