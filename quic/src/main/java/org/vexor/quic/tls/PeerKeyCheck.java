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

/// Believes Ed25519 keys instead of authorities. A connection may pin one key; the pins of engines
/// go with the engines.
///
/// It names no accepted issuers: a client that is told of some sends only a certificate of theirs.
final class PeerKeyCheck extends X509ExtendedTrustManager {
  private final Optional<Ed25519Key> defaultPin;
  private final Map<SSLEngine, Ed25519Key> pins = Collections.synchronizedMap(new WeakHashMap<>());

  /// Validates client certificates where CAs are trusted besides keys.
  private final Optional<X509TrustManager> issuers;

  PeerKeyCheck(PeerTrust trust) {
    issuers =
        trust instanceof PeerTrust.Authorities named
            ? Optional.of(pkix(named.roots()))
            : Optional.empty();
    this.defaultPin =
        trust instanceof PeerTrust.PinnedKey pinned ? Optional.of(pinned.key()) : Optional.empty();
  }

  private static X509TrustManager pkix(List<X509Certificate> roots) {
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
    if (issuers.isEmpty() || chain.length == 0) {
      return false;
    }
    try {
      issuers.get().checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
      return true;
    } catch (CertificateException _) {
      return false;
    }
  }

  /// As [#of], for a server.
  static Optional<PeerKeyCheck> ofServer(PeerTrust trust) {
    return trust instanceof PeerTrust.Authorities named && named.orAnyClientKey()
        ? Optional.of(new PeerKeyCheck(trust))
        : of(trust);
  }

  /// What checks the peers of a context; empty where authorities are trusted instead.
  static Optional<PeerKeyCheck> of(PeerTrust trust) {
    return trust.byKey() ? Optional.of(new PeerKeyCheck(trust)) : Optional.empty();
  }

  /// Who the peer of a finished handshake is; empty when it is not the one that was pinned, which a
  /// resumed session would not have noticed.
  static Optional<PeerIdentity> verify(Optional<PeerKeyCheck> keys, SSLEngine engine) {
    PeerIdentity peer = PeerIdentity.of(engine);
    if (keys.isPresent() && keys.get().issuers.isPresent()) {
      boolean trusted =
          keys.get().hasTrustedIssuer(peer.certificates().toArray(X509Certificate[]::new));
      return Optional.of(new PeerIdentity(peer.certificates(), !trusted));
    }
    Optional<Ed25519Key> pin = keys.flatMap(manager -> manager.pinOf(engine));
    boolean nobody = !engine.getUseClientMode() && peer.certificates().isEmpty();
    boolean right = pin.isEmpty() || nobody || pin.equals(peer.ed25519());
    return right ? Optional.of(peer) : Optional.empty();
  }

  void pin(SSLEngine engine, Ed25519Key key) {
    pins.put(engine, key);
  }

  /// The key that the peer of this connection must have.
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
