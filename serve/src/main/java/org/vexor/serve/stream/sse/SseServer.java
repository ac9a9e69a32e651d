package org.vexor.serve.stream.sse;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.cors.CorsConfig;
import io.netty.handler.codec.http.cors.CorsConfigBuilder;
import io.netty.handler.codec.http.cors.CorsHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.vexor.netty.BindErrors;
import org.vexor.serve.http.HttpAcceptor;
import org.vexor.serve.http.HttpLimits;
import org.vexor.serve.http.Refusals;
import org.vexor.serve.http.UndecodableRequests;

/// The HTTP server for server-sent events. It has no `close` method; shutting down its event loop
/// closes it.
public final class SseServer {
  private final Set<SseConnection> connections = ConcurrentHashMap.newKeySet();
  private final Refusals refusals = new Refusals();
  private final InetSocketAddress address;

  /// Binds the port.
  ///
  /// @param loop an event loop group with a single thread, which handles all connections
  public SseServer(SseConfig config, EventLoopGroup loop, SseFeed feed, int maxConnections)
      throws IOException {
    CorsConfig cors =
        (config.origins().contains("*")
                ? CorsConfigBuilder.forAnyOrigin()
                : CorsConfigBuilder.forOrigins(config.origins().toArray(String[]::new)))
            .allowedRequestMethods(HttpMethod.GET)
            .allowedRequestHeaders("x-token", "authorization", "last-event-id")
            .build();
    Consumer<Channel> onAccepted =
        channel -> {
          SseConnection connection = feed.connection(channel);
          connections.add(connection);
          var _ = channel.closeFuture().addListener(_ -> connections.remove(connection));
          HttpLimits.addCodec(channel, refusals);
          channel
              .pipeline()
              .addLast(new UndecodableRequests(refusals::add), new CorsHandler(cors), connection);
        };
    ChannelFuture bindFuture =
        new HttpAcceptor(loop, Optional.empty(), maxConnections, refusals, onAccepted)
            .bind(config.address());
    if (!bindFuture.isSuccess()) {
      throw new IOException(
          "--sse: " + BindErrors.describe(config.address(), bindFuture.cause()),
          bindFuture.cause());
    }
    address = (InetSocketAddress) bindFuture.channel().localAddress();
    var _ =
        loop.scheduleWithFixedDelay(
            () -> connections.forEach(SseConnection::onTimerTick), 1, 1, TimeUnit.SECONDS);
  }

  /// The bound address.
  public InetSocketAddress address() {
    return address;
  }

  /// The connections that were refused or evicted.
  public Refusals refusals() {
    return refusals;
  }
}
