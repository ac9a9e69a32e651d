package org.vexor.quic.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// A trust manager that authenticates peers by their Ed25519 public key instead of by a CA. A
/// connection may pin the one key that it accepts; the pin is kept until the connection's
/// `SSLEngine` is garbage collected. Without a pin, any Ed25519 key is accepted. A server can be
/// configured to accept CA-issued client certificates as well.
///
/// [#getAcceptedIssuers] returns no issuers, because a client would otherwise send its certificate
/// only if one of them had issued it.
final class PeerKeyCheck extends X509ExtendedTrustManager {
  private final Optional<Ed25519Key> defaultPin;
  private final Map<SSLEngine, Ed25519Key> pins = Collections.synchronizedMap(new WeakHashMap<>());

  /// Validates client certificates against CAs. It is present only on a server that accepts both
  /// CA-issued certificates and any certificate with an Ed25519 key.
  private final Optional<X509TrustManager> caTrustManager;

  PeerKeyCheck(PeerTrust trust) {
    caTrustManager =
        trust instanceof PeerTrust.Authorities authorities
            ? Optional.of(pkixTrustManager(authorities.roots()))
            : Optional.empty();
    this.defaultPin =
        trust instanceof PeerTrust.PinnedKey pinned ? Optional.of(pinned.key()) : Optional.empty();
  }

  private static X509TrustManager pkixTrustManager(List<X509Certificate> roots) {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (X509Certificate root : roots) {
        store.setCertificateEntry("ca-" + store.size(), root);
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      return (X509TrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException("cannot load the client CAs: " + e.getMessage(), e);
    }
  }

  private boolean hasTrustedIssuer(X509Certificate[] chain) {
    if (caTrustManager.isEmpty() || chain.length == 0) {
      return false;
    }
    try {
      caTrustManager.get().checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
      return true;
    } catch (CertificateException _) {
      return false;
    }
  }

  /// Returns the trust manager for a server that accepts keys, either alone or in addition to CAs.
  /// Returns empty if the server trusts only CAs.
  static Optional<PeerKeyCheck> ofServer(PeerTrust trust) {
    return trust instanceof PeerTrust.Authorities authorities && authorities.orAnyClientKey()
        ? Optional.of(new PeerKeyCheck(trust))
        : of(trust);
  }

  /// Returns the trust manager for key-based trust, or empty if trust is based on CAs.
  static Optional<PeerKeyCheck> of(PeerTrust trust) {
    return trust.byKey() ? Optional.of(new PeerKeyCheck(trust)) : Optional.empty();
  }

  /// Returns the peer of a completed handshake, or empty if the peer does not have the pinned key.
  /// A client without a certificate is returned as anonymous even if a key is pinned. The key is
  /// checked again here, because a resumed session skips the trust manager.
  static Optional<PeerIdentity> verify(Optional<PeerKeyCheck> keyCheck, SSLEngine engine) {
    PeerIdentity peer = PeerIdentity.of(engine);
    if (keyCheck.isPresent() && keyCheck.get().caTrustManager.isPresent()) {
      boolean trusted =
          keyCheck.get().hasTrustedIssuer(peer.certificates().toArray(X509Certificate[]::new));
      return Optional.of(new PeerIdentity(peer.certificates(), !trusted));
    }
    Optional<Ed25519Key> pin = keyCheck.flatMap(manager -> manager.pinOf(engine));
    boolean anonymous = !engine.getUseClientMode() && peer.certificates().isEmpty();
    boolean accepted = pin.isEmpty() || anonymous || pin.equals(peer.ed25519());
    return accepted ? Optional.of(peer) : Optional.empty();
  }

  /// Requires the peer of the engine's connection to have this key.
  void pin(SSLEngine engine, Ed25519Key key) {
    pins.put(engine, key);
  }

  /// Returns the key that the peer of this connection must have, or empty if any key is accepted.
  Optional<Ed25519Key> pinOf(SSLEngine engine) {
    return Optional.ofNullable(pins.get(engine)).or(() -> defaultPin);
  }

  private static void check(X509Certificate[] chain, Optional<Ed25519Key> pin)
      throws CertificateException {
    if (chain.length == 0) {
      throw new CertificateException("the peer presented no certificate");
    }
    Ed25519Key key =
        Ed25519Key.of(chain[0])
            .orElseThrow(() -> new CertificateException("the peer's key is not Ed25519"));
    if (pin.isPresent() && !pin.get().equals(key)) {
      throw new CertificateException("the peer's key is " + key + ", not " + pin.get());
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain, pinOf(engine));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    if (!hasTrustedIssuer(chain)) {
      check(chain, defaultPin);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
      throws CertificateException {
    check(chain, defaultPin);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
      throws CertificateException {
    check(chain, defaultPin);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain, defaultPin);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain, defaultPin);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
