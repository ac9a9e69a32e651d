package org.vexor.quic.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.quic.BoringSSLContextOption;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicSslEngine;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;

/// The TLS state that the QUIC connections of one endpoint share: keys, trust and the session
/// cache. Thread-safe. It needs no closing: its native memory is freed once it and its connections
/// have been garbage collected.
public final class TlsContext {
  /// The supported signature algorithms: Ed25519, and those that public CAs use. They are listed
  /// explicitly because BoringSSL's defaults omit Ed25519 and P-521. TLS 1.3 allows RSA PKCS#1 only
  /// for signatures in certificates (RFC 8446 §4.2.3).
  private static final String[] SIGNATURE_ALGORITHMS = {
    "ed25519",
    "ecdsa_secp256r1_sha256",
    "ecdsa_secp384r1_sha384",
    "ecdsa_secp521r1_sha512",
    "rsa_pss_rsae_sha256",
    "rsa_pss_rsae_sha384",
    "rsa_pss_rsae_sha512",
    "rsa_pkcs1_sha256",
    "rsa_pkcs1_sha384",
    "rsa_pkcs1_sha512"
  };

  /// The key exchange groups for Solana's transaction (TPU) and consensus (votor) protocols.
  /// Validators negotiate X25519. Netty's default list starts with X25519MLKEM768, whose large key
  /// share would split the ClientHello over two packets.
  private static final String[] SOLANA_GROUPS = {"x25519", "secp256r1", "secp384r1", "secp521r1"};

  private static final String HOST_NAME_VERIFICATION = "HTTPS";
  private static final int SESSION_CACHE_ENTRIES = 4_096;

  /// How many hexadecimal digits of a pinned key [#sessionHost] uses. They are enough to be unique,
  /// and fit into the 63 characters of a DNS label.
  private static final int KEY_LABEL_DIGITS = 32;

  private final QuicSslContext context;
  private final Optional<PeerKeyCheck> keyCheck;

  private TlsContext(QuicSslContext context, Optional<PeerKeyCheck> keyCheck) {
    this.context = context;
    this.keyCheck = keyCheck;
  }

  /// Creates a client context.
  ///
  /// @throws IllegalArgumentException if the options are not supported
  public static TlsContext client(TlsOptions options) {
    Optional<PeerKeyCheck> keyCheck = PeerKeyCheck.of(options.trust());
    QuicSslContextBuilder builder =
        QuicSslContextBuilder.forClient()
            .endpointIdentificationAlgorithm(keyCheck.isPresent() ? "" : HOST_NAME_VERIFICATION)
            .sessionCacheSize(options.resumption() ? SESSION_CACHE_ENTRIES : 0);
    options
        .identity()
        .ifPresent(identity -> builder.keyManager(new SingleIdentityKeyManager(identity), null));
    return build(builder, options, keyCheck);
  }

  /// Creates a server context.
  ///
  /// @throws IllegalArgumentException if the options are not supported or have no identity
  public static TlsContext server(TlsOptions options) {
    TlsIdentity identity =
        options
            .identity()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "a QUIC server needs a TLS identity (certificate and key)"));
    Optional<PeerKeyCheck> keyCheck = PeerKeyCheck.ofServer(options.trust());
    QuicSslContextBuilder builder =
        QuicSslContextBuilder.forServer(new SingleIdentityKeyManager(identity), null)
            .clientAuth(options.clientCertificate().nettyClientAuth());
    return build(builder, options, keyCheck);
  }

  private static TlsContext build(
      QuicSslContextBuilder builder, TlsOptions options, Optional<PeerKeyCheck> keyCheck) {
    switch (options.trust()) {
      case PeerTrust.SystemAuthorities _ -> builder.trustManager((TrustManagerFactory) null);
      case PeerTrust.Authorities _ when keyCheck.isPresent() ->
          builder.trustManager(keyCheck.get());
      case PeerTrust.Authorities authorities ->
          builder.trustManager(authorities.roots().toArray(X509Certificate[]::new));
      case PeerTrust.PinnedKey _, PeerTrust.AnyKey _ ->
          builder.trustManager(keyCheck.orElseThrow());
    }
    if (options.applicationProtocols().contains(TlsOptions.SOLANA_TPU)
        || options.applicationProtocols().contains(TlsOptions.SOLANA_VOTOR)) {
      builder.option(BoringSSLContextOption.GROUPS, SOLANA_GROUPS.clone());
    }
    options.keyLog().ifPresent(file -> builder.keylog(new KeyLogFile(file)));
    QuicSslContext context =
        builder
            .option(BoringSSLContextOption.SIGNATURE_ALGORITHMS, SIGNATURE_ALGORITHMS.clone())
            .applicationProtocols(options.applicationProtocols().toArray(String[]::new))
            .earlyData(options.earlyData())
            .build();
    return new TlsContext(context, keyCheck);
  }

  /// Creates the TLS engine for an accepted connection.
  public QuicSslEngine accept(ByteBufAllocator allocator) {
    return context.newEngine(allocator);
  }

  /// Creates the TLS engine for a client connection.
  ///
  /// @param host the name that the server's certificate must have if trust is based on CAs; a DNS
  ///   name is also sent as SNI
  /// @param pin the only server key to accept, if any; `host` is then ignored
  /// @throws IllegalArgumentException if a key is pinned although trust is based on CAs
  public QuicSslEngine connect(
      ByteBufAllocator allocator, String host, int port, Optional<Ed25519Key> pin) {
    if (pin.isEmpty()) {
      return context.newEngine(allocator, host, port);
    }
    PeerKeyCheck manager =
        keyCheck.orElseThrow(
            () ->
                new IllegalArgumentException(
                    "cannot pin key "
                        + pin.get()
                        + " on an endpoint that verifies against CAs; use PeerTrust.AnyKey"));
    QuicSslEngine engine = context.newEngine(allocator, sessionHost(pin.get()), port);
    manager.pin(engine, pin.get());
    return engine;
  }

  /// Returns a synthetic host name for a pinned key. Sessions are cached by host and port, and the
  /// server sends no certificate in a resumed session, so sessions with different keys must be
  /// cached under different names. The name is also sent as SNI, which Solana servers ignore.
  private static String sessionHost(Ed25519Key pin) {
    return pin.toString().substring(0, KEY_LABEL_DIGITS) + ".sol";
  }

  /// Returns the peer of a completed handshake or resumed session, or empty if it does not have the
  /// pinned key. A client without a certificate is returned as anonymous.
  public Optional<PeerIdentity> verify(SSLEngine engine) {
    return PeerKeyCheck.verify(keyCheck, engine);
  }
}
