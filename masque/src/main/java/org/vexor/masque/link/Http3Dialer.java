package org.vexor.masque.link;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.vexor.masque.dial.AddressRace;
import org.vexor.masque.http3.Http3Connection;
import org.vexor.masque.http3.Http3Options;
import org.vexor.quic.ConnectException;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.QuicClient;
import org.vexor.quic.QuicConnection;

/// Connects to a proxy over HTTP/3. If the proxy has several addresses, they are raced with Happy
/// Eyeballs.
public final class Http3Dialer implements Dialer {
  private final Destination destination;
  private final Function<InetAddress, QuicClient> clientForAddress;
  private final Http3Options options;
  private final Duration timeout;

  /// Creates a dialer.
  ///
  /// @param clientForAddress returns the QUIC client endpoint to use for an address, according to
  ///   its address family; it may block to bind the endpoint
  /// @param timeout the timeout for the handshake, and separately for the arrival of the proxy's
  ///   SETTINGS
  public Http3Dialer(
      Destination destination,
      Function<InetAddress, QuicClient> clientForAddress,
      Http3Options options,
      Duration timeout) {
    this.destination = destination;
    this.clientForAddress = clientForAddress;
    this.options = options;
    this.timeout = timeout;
  }

  @Override
  public String name() {
    return "HTTP/3";
  }

  @Override
  public CompletionStage<Void> prepare() {
    return destination
        .resolve()
        .thenAcceptAsync(
            addresses -> {
              QuicClient _ = clientForAddress.apply(addresses.getFirst());
            },
            Thread::startVirtualThread);
  }

  @Override
  public CompletionStage<ProxyLink> dial() {
    return destination
        .resolve()
        .thenCompose(
            addresses ->
                AddressRace.run(
                    addresses,
                    this::dialAsync,
                    link -> link.close("another address connected first")));
  }

  /// Connects on a virtual thread, because binding an endpoint blocks.
  private CompletionStage<ProxyLink> dialAsync(InetAddress address) {
    return CompletableFuture.supplyAsync(() -> dial(address), Thread::startVirtualThread)
        .thenCompose(Function.identity());
  }

  private CompletionStage<ProxyLink> dial(InetAddress address) {
    var connection = new CompletableFuture<Http3Connection>();
    var request =
        new ConnectRequest(
            new InetSocketAddress(address, destination.port()),
            destination.host(),
            Optional.empty(),
            timeout,
            Http3Connection.client(options, connection::complete));
    CompletionStage<QuicConnection> connected;
    try {
      connected = clientForAddress.apply(address).connect(request);
    } catch (IllegalStateException e) {
      // No endpoint can be bound for this address family.
      return CompletableFuture.failedStage(
          new DialException(DialException.Stage.CONNECTION, DialException.reason(e)));
    }
    return connected
        .exceptionallyCompose(failure -> CompletableFuture.failedStage(handshakeFailure(failure)))
        .thenCombine(connection, (_, http3) -> http3)
        .thenCompose(this::awaitSettings);
  }

  private static DialException handshakeFailure(Throwable failure) {
    Throwable cause = failure.getCause() instanceof ConnectException ? failure.getCause() : failure;
    return new DialException(
        DialException.Stage.HANDSHAKE,
        cause instanceof ConnectException connectException
            ? String.valueOf(connectException.getMessage())
            : DialException.reason(cause));
  }

  /// Waits for the proxy's SETTINGS, and fails unless they offer Extended CONNECT.
  private CompletionStage<ProxyLink> awaitSettings(Http3Connection connection) {
    var result = new CompletableFuture<ProxyLink>();
    var settingsTimeout =
        connection
            .quic()
            .channel()
            .eventLoop()
            .schedule(
                () -> {
                  if (result.completeExceptionally(
                      new DialException(
                          DialException.Stage.SETTINGS,
                          "the proxy sent no SETTINGS within " + timeout))) {
                    connection.close();
                  }
                },
                timeout.toNanos(),
                TimeUnit.NANOSECONDS);
    // If the connection closes before SETTINGS arrive, that counts as a handshake failure. In TLS
    // 1.3, a client learns that its certificate was rejected only after it has completed its side
    // of the handshake.
    var _ =
        connection
            .quic()
            .closed()
            .thenAccept(
                reason -> {
                  settingsTimeout.cancel(false);
                  result.completeExceptionally(
                      new DialException(
                          DialException.Stage.HANDSHAKE,
                          "the connection closed right after the handshake: " + reason));
                });
    var _ =
        connection
            .settings()
            .thenAccept(
                peerSettings -> {
                  settingsTimeout.cancel(false);
                  if (!peerSettings.extendedConnect()) {
                    result.completeExceptionally(
                        new DialException(
                            DialException.Stage.SETTINGS,
                            "the proxy's SETTINGS do not offer Extended CONNECT (0x08)"));
                    connection.close();
                  } else {
                    result.complete(new Http3Link(connection).startMonitoring());
                  }
                });
    return result;
  }
}
