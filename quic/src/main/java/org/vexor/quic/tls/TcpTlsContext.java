package org.vexor.quic.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;

/// A context for TLS over TCP, for protocols that can fall back from QUIC to TCP. It takes the same
/// options as [TlsContext]. It uses the JDK's TLS 1.3 or 1.2, and supports neither early data nor
/// key logs. netty-tcnative is faster, but refuses peers with Ed25519 or P-521 keys. Thread-safe.
public final class TcpTlsContext {
  private static final String[] VERSIONS = {"TLSv1.3", "TLSv1.2"};
  private static final String HOST_NAME_VERIFICATION = "HTTPS";

  private final SslContext context;
  private final Optional<PeerKeyCheck> keyCheck;

  private TcpTlsContext(SslContext context, Optional<PeerKeyCheck> keyCheck) {
    this.context = context;
    this.keyCheck = keyCheck;
  }

  /// Creates a client context.
  ///
  /// @throws IllegalArgumentException if the options are not supported
  public static TcpTlsContext client(TlsOptions options) {
    Optional<PeerKeyCheck> keyCheck = PeerKeyCheck.of(options.trust());
    SslContextBuilder builder =
        SslContextBuilder.forClient()
            .endpointIdentificationAlgorithm(keyCheck.isPresent() ? null : HOST_NAME_VERIFICATION);
    options
        .identity()
        .ifPresent(identity -> builder.keyManager(new SingleIdentityKeyManager(identity)));
    return build(builder, options, keyCheck);
  }

  /// Creates a server context.
  ///
  /// @throws IllegalArgumentException if the options are not supported or have no identity
  public static TcpTlsContext server(TlsOptions options) {
    TlsIdentity identity =
        options
            .identity()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "a TLS server needs a TLS identity (certificate and key)"));
    return build(
        SslContextBuilder.forServer(new SingleIdentityKeyManager(identity))
            .clientAuth(options.clientCertificate().nettyClientAuth()),
        options,
        PeerKeyCheck.ofServer(options.trust()));
  }

  private static TcpTlsContext build(
      SslContextBuilder builder, TlsOptions options, Optional<PeerKeyCheck> keyCheck) {
    switch (options.trust()) {
      case PeerTrust.SystemAuthorities _ -> builder.trustManager((TrustManagerFactory) null);
      case PeerTrust.Authorities _ when keyCheck.isPresent() ->
          builder.trustManager(keyCheck.get());
      case PeerTrust.Authorities authorities ->
          builder.trustManager(authorities.roots().toArray(X509Certificate[]::new));
      case PeerTrust.PinnedKey _, PeerTrust.AnyKey _ ->
          builder.trustManager(keyCheck.orElseThrow());
    }
    try {
      SslContext context =
          builder
              .sslProvider(SslProvider.JDK)
              .protocols(VERSIONS)
              .applicationProtocolConfig(
                  new ApplicationProtocolConfig(
                      Protocol.ALPN,
                      SelectorFailureBehavior.NO_ADVERTISE,
                      SelectedListenerFailureBehavior.ACCEPT,
                      options.applicationProtocols()))
              .build();
      return new TcpTlsContext(context, keyCheck);
    } catch (SSLException e) {
      throw new IllegalArgumentException("cannot create the TLS context: " + e, e);
    }
  }

  /// Creates the TLS handler for an accepted connection. Add it first in the pipeline.
  public SslHandler accept(ByteBufAllocator allocator) {
    return context.newHandler(allocator);
  }

  /// Creates the TLS handler for a client connection. Add it first in the pipeline.
  ///
  /// @param host the name that the server's certificate must have if trust is based on CAs; a DNS
  ///   name is also sent as SNI
  public SslHandler connect(ByteBufAllocator allocator, String host, int port) {
    return context.newHandler(allocator, host, port);
  }

  /// Returns the peer of a completed handshake, or empty if it does not have the pinned key. A
  /// client without a certificate is returned as anonymous.
  public Optional<PeerIdentity> verify(SSLEngine engine) {
    return PeerKeyCheck.verify(keyCheck, engine);
  }
}
