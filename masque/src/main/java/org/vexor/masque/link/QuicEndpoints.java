package org.vexor.masque.link;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.vexor.masque.http.HttpVersion;
import org.vexor.packet.Endpoint;
import org.vexor.quic.DatagramTransport;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.QuicClient;
import org.vexor.quic.tls.TlsOptions;

/// Holds one QUIC client endpoint per address family, and binds each on first use. Thread-safe.
public final class QuicEndpoints implements AutoCloseable {
  private final DatagramTransport transport;
  private TlsOptions tls;
  private final EndpointOptions options;
  private Optional<QuicClient> ipv4 = Optional.empty();
  private Optional<QuicClient> ipv6 = Optional.empty();
  private boolean closed;

  /// Creates an instance without binding anything yet.
  ///
  /// @param transport the UDP transport, which the caller must close after closing this object
  /// @param tls the TLS options, whose ALPN protocols are replaced by `h3`
  public QuicEndpoints(DatagramTransport transport, TlsOptions tls, EndpointOptions options) {
    this.transport = transport;
    this.tls = forHttp3(tls);
    this.options = options;
  }

  private static TlsOptions forHttp3(TlsOptions tls) {
    return tls.withApplicationProtocols(List.of(HttpVersion.HTTP_3.alpn()));
  }

  /// Replaces the TLS options of future connections.
  public synchronized void updateTls(TlsOptions newTls) {
    tls = forHttp3(newTls);
    ipv4.ifPresent(client -> client.updateTls(tls));
    ipv6.ifPresent(client -> client.updateTls(tls));
  }

  /// Returns the endpoint for the address family of `address`. The first call for a family blocks
  /// to bind it.
  ///
  /// @throws IllegalStateException if the endpoint cannot be bound, or this object is closed
  public synchronized QuicClient of(InetAddress address) {
    if (closed) {
      throw new IllegalStateException("the client was closed");
    }
    boolean isIpv4 = address instanceof Inet4Address;
    Optional<QuicClient> existing = isIpv4 ? ipv4 : ipv6;
    QuicClient client = existing.orElseGet(() -> bind(address));
    if (isIpv4) {
      ipv4 = Optional.of(client);
    } else {
      ipv6 = Optional.of(client);
    }
    return client;
  }

  private QuicClient bind(InetAddress address) {
    InetSocketAddress wildcard = Endpoint.of(address, 0).anyLocal().toSocketAddress();
    return QuicClient.bind(transport, wildcard, 1, tls, options);
  }

  /// Closes the bound endpoints.
  @Override
  public synchronized void close() {
    closed = true;
    ipv4.ifPresent(QuicClient::close);
    ipv6.ifPresent(QuicClient::close);
  }
}
