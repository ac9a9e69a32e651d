package org.vexor.masque.link;

import io.netty.channel.Channel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http1.Http1Connection;
import org.vexor.quic.Turns;

/// A [ProxyLink] over HTTP/1.1, which opens one connection per request. The link counts as closed
/// as soon as one connection attempt fails.
final class Http1Link implements ProxyLink {
  /// The limit on concurrent handshakes. Hundreds of simultaneous handshakes would all time out on
  /// a busy host.
  static final int MAX_CONCURRENT_DIALS = 32;

  private final Supplier<CompletionStage<Channel>> dials;
  private final AtomicReference<@Nullable Channel> unused;
  private final Turns turns;
  private final CompletableFuture<String> closed = new CompletableFuture<>();

  /// Creates a link.
  ///
  /// @param first an established connection, which is used for the first request
  /// @param dials opens another connection on each call
  Http1Link(Channel first, Supplier<CompletionStage<Channel>> dials) {
    this.dials = dials;
    this.unused = new AtomicReference<>(first);
    this.turns = new Turns(MAX_CONCURRENT_DIALS, first.eventLoop());
  }

  @Override
  public HttpVersion version() {
    return HttpVersion.HTTP_1_1;
  }

  @Override
  public void request(RequestHead head, ResponseHandler handler) {
    Channel first = unused.getAndSet(null);
    if (first != null && first.isActive()) {
      send(first, head, handler);
      return;
    }
    turns.take(() -> dial(head, handler));
  }

  private void dial(RequestHead head, ResponseHandler handler) {
    var _ =
        dials
            .get()
            .whenComplete(
                (channel, failure) -> {
                  turns.end();
                  if (failure == null) {
                    send(channel, head, handler);
                  } else {
                    String why = DialException.reason(failure);
                    closed.complete(why);
                    handler.failed(new RequestFailure(RequestFailure.Kind.CONNECTION, 0, why));
                  }
                });
  }

  private static void send(Channel channel, RequestHead head, ResponseHandler handler) {
    channel.eventLoop().execute(() -> Http1Connection.request(channel, head, handler));
  }

  @Override
  public CompletionStage<String> closed() {
    return closed.minimalCompletionStage();
  }

  /// Sends no probe and always reports the proxy as alive, because there is no shared connection to
  /// test.
  @Override
  public long probe(long nowNs) {
    return 0;
  }

  @Override
  public void close(String why) {
    closed.complete(why);
    Channel first = unused.getAndSet(null);
    if (first != null) {
      var _ = first.close();
    }
  }

  @Override
  public String toString() {
    return "HTTP/1.1";
  }
}
