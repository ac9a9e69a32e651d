package org.vexor.quic.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;
import org.vexor.base.BoundedMaps;

/// A key manager that presents the same identity for every requested key type. BoringSSL's names
/// for key types differ between versions, and between client and server (`EC`, `EdDSA`, `Ed25519`,
/// `ED25519`). The JDK's key managers would find no key for some of these names, and a client would
/// then silently send no certificate.
final class SingleIdentityKeyManager extends X509ExtendedKeyManager {
  /// The number of recent aliases to remember. A handshake fetches the key and the certificate
  /// chain by alias in two separate calls. Remembering the alias ensures that both calls see the
  /// same credentials, even if the identity is replaced in between.
  private static final int MAX_ALIASES = 4;

  private final TlsIdentity identity;
  private final Map<String, TlsIdentity.Credentials> byAlias =
      Collections.synchronizedMap(BoundedMaps.fifo(MAX_ALIASES));

  SingleIdentityKeyManager(TlsIdentity identity) {
    this.identity = identity;
  }

  /// Stores the current credentials under an alias, and returns that alias.
  private String registerAlias() {
    TlsIdentity.Credentials current = identity.credentials();
    String alias = "identity-" + System.identityHashCode(current);
    byAlias.put(alias, current);
    return alias;
  }

  private TlsIdentity.Credentials credentials(String alias) {
    return byAlias.getOrDefault(alias, identity.credentials());
  }

  @Override
  public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
    return new String[] {registerAlias()};
  }

  @Override
  public String chooseClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return registerAlias();
  }

  @Override
  public String chooseEngineClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    return registerAlias();
  }

  @Override
  public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
    return new String[] {registerAlias()};
  }

  @Override
  public String chooseServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return registerAlias();
  }

  @Override
  public String chooseEngineServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    return registerAlias();
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return credentials(alias).chain().toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return credentials(alias).key();
  }
}
