package org.vexor.gateway.proxy;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.vexor.gateway.masque.doctor.QuicProbe;
import org.vexor.masque.proxy.inbound.TcpListener;

/// Connects to the proxy's own listeners, as a client would. The methods block for a bounded time.
/// Not thread-safe.
final class ListenerProbe {
  private static final Duration TCP_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration UDP_TIMEOUT = Duration.ofSeconds(1);

  private final TcpListener listener;
  private final InetSocketAddress address;
  private final InetSocketAddress udpAddress;
  private final SSLContext tls;

  /// @param udpBound the address of the UDP port
  /// @param certificate supplies the leaf certificate that the listener must present
  ListenerProbe(
      TcpListener listener, InetSocketAddress udpBound, Supplier<X509Certificate> certificate) {
    this.listener = listener;
    // The TCP port is dual-stack, but the UDP port has only the configured family.
    address = reachable(listener.address(), "127.0.0.1");
    udpAddress =
        reachable(udpBound, udpBound.getAddress() instanceof Inet6Address ? "::1" : "127.0.0.1");
    try {
      tls = SSLContext.getInstance("TLS");
      tls.init(new KeyManager[0], new TrustManager[] {new OwnCertificate(certificate)}, null);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot create a TLS context: " + e.getMessage(), e);
    }
  }

  private static InetSocketAddress reachable(InetSocketAddress bound, String loopback) {
    return bound.getAddress().isAnyLocalAddress()
        ? new InetSocketAddress(InetAddress.ofLiteral(loopback), bound.getPort())
        : bound;
  }

  InetSocketAddress udpAddress() {
    return udpAddress;
  }

  InetSocketAddress address() {
    return address;
  }

  /// Completes a TLS handshake over TCP.
  void handshake() throws IOException {
    int timeoutMs = (int) TCP_TIMEOUT.toMillis();
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      socket.bind(new InetSocketAddress(address.getAddress(), 0));
      listener.expectProbe((InetSocketAddress) socket.getLocalSocketAddress());
      socket.connect(address, timeoutMs);
      socket.setSoTimeout(timeoutMs);
      try (var session =
          (SSLSocket)
              tls.getSocketFactory()
                  .createSocket(socket, address.getHostString(), address.getPort(), true)) {
        session.startHandshake();
        // The listener closes the connection after its side of the handshake.
        int _ = session.getInputStream().read();
      }
    }
  }

  /// Why the UDP port does not respond to QUIC; empty if it does.
  Optional<String> quicFailure() {
    return QuicProbe.failure(udpAddress, UDP_TIMEOUT);
  }

  /// Trusts exactly the proxy's certificate, whatever its names and issuer.
  private static final class OwnCertificate implements X509TrustManager {
    private final Supplier<X509Certificate> expected;

    private OwnCertificate(Supplier<X509Certificate> expected) {
      this.expected = expected;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      if (!chain[0].equals(expected.get())) {
        throw new CertificateException("another server responds on this port");
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      throw new CertificateException("a probe accepts no clients");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
