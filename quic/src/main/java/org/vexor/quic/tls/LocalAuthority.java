package org.vexor.quic.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.vexor.base.DurableFile;

/// An authority made up on the spot and one certificate of it, for servers without a public name:
/// clients are given `ca.pem`, which stays when the certificate is renewed. ECDSA on P-256, which
/// every TLS library takes.
public final class LocalAuthority {
  private static final X500Principal SERVER = new X500Principal("CN=Vexor proxy");
  private static final Duration AUTHORITY_LIFE = Duration.ofDays(3_650);

  /// Apple's systems take no server's certificate of more than 825 days.
  private static final Duration SERVER_LIFE = Duration.ofDays(820);

  /// Before its end; servers run for months.
  private static final Duration RENEWED = Duration.ofDays(90);

  /// Names, and addresses. A handshake carries them all, and temporary addresses of IPv6 never end.
  private static final int MOST_KEPT = 16;

  private static final int LINE_CHARACTERS = 64;
  private static final String AUTHORITY = "ca.pem";
  private static final String AUTHORITY_KEY = "ca-key.pem";
  private static final String CERTIFICATE = "cert.pem";
  private static final String KEY = "key.pem";

  private final X509Certificate authority;
  private final Optional<PrivateKey> authorityKey;
  private final TlsIdentity server;

  private LocalAuthority(
      X509Certificate authority, Optional<PrivateKey> authorityKey, TlsIdentity server) {
    this.authority = authority;
    this.authorityKey = authorityKey;
    this.server = server;
  }

  /// Makes up keys and certificates.
  ///
  /// @param names of the server, such as `localhost`
  /// @param addresses that it is reached at
  public static LocalAuthority create(
      Collection<String> names,
      Collection<InetAddress> addresses,
      Instant now,
      SecureRandom random) {
    try {
      KeyPair root = keys(random);
      var name =
          new X500Principal("CN=Vexor local authority " + Long.toHexString(random.nextLong()));
      X509Certificate top =
          new CertificateSigner(name, root.getPrivate(), random)
              .sign(
                  name,
                  root.getPublic(),
                  now,
                  AUTHORITY_LIFE,
                  CertificateExtension.ofAuthority(root.getPublic()));
      return of(top, root.getPrivate(), names, addresses, now, random);
    } catch (GeneralSecurityException e) {
      throw new AssertionError("cannot sign with ECDSA", e);
    }
  }

  private static KeyPair keys(SecureRandom random) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"), random);
    return generator.generateKeyPair();
  }

  private static LocalAuthority of(
      X509Certificate authority,
      PrivateKey key,
      Collection<String> names,
      Collection<InetAddress> addresses,
      Instant now,
      SecureRandom random)
      throws GeneralSecurityException {
    KeyPair own = keys(random);
    X509Certificate server =
        new CertificateSigner(authority.getSubjectX500Principal(), key, random)
            .sign(
                SERVER,
                own.getPublic(),
                now,
                SERVER_LIFE,
                CertificateExtension.ofServer(
                    own.getPublic(), authority.getPublicKey(), names, addresses));
    return new LocalAuthority(
        authority, Optional.of(key), new TlsIdentity(own.getPrivate(), List.of(server)));
  }

  /// Whether clients that know the server by any of these get in, now and for a while.
  public boolean isGoodFor(
      Collection<String> names, Collection<InetAddress> addresses, Instant now) {
    CertificateNames known = server.names();
    return known.names().containsAll(names)
        && known.addresses().containsAll(addresses)
        && now.plus(RENEWED).isBefore(server.validUntil());
  }

  /// Another certificate by the same authority, good for these and, of what the old one is good
  /// for, as much as a certificate should carry.
  ///
  /// @return empty where the authority's own key is not known
  public Optional<LocalAuthority> renewed(
      Collection<String> names,
      Collection<InetAddress> addresses,
      Instant now,
      SecureRandom random) {
    if (authorityKey.isEmpty()) {
      return Optional.empty();
    }
    Set<String> allNames = joined(names, server.names().names());
    Set<InetAddress> allAddresses = joined(addresses, server.names().addresses());
    try {
      return Optional.of(of(authority, authorityKey.get(), allNames, allAddresses, now, random));
    } catch (GeneralSecurityException e) {
      throw new AssertionError("cannot sign with ECDSA", e);
    }
  }

  private static <T> Set<T> joined(Collection<T> wanted, Collection<T> before) {
    var all = new LinkedHashSet<>(wanted);
    before.stream().limit(Math.max(0, MOST_KEPT - all.size())).forEach(all::add);
    return all;
  }

  /// What clients have to trust.
  public X509Certificate authority() {
    return authority;
  }

  /// What the server shows.
  public TlsIdentity server() {
    return server;
  }

  /// Reads what [#save] wrote, so that clients keep their `ca.pem`.
  ///
  /// @return empty when the folder has no such files
  /// @throws IllegalArgumentException when they are damaged
  public static Optional<LocalAuthority> load(Path folder) {
    if (!Files.exists(folder.resolve(CERTIFICATE))) {
      return Optional.empty();
    }
    Path key = folder.resolve(AUTHORITY_KEY);
    return Optional.of(
        new LocalAuthority(
            PemFiles.certificates(folder.resolve(AUTHORITY)).getFirst(),
            Files.exists(key) ? Optional.of(PemFiles.privateKey(key)) : Optional.empty(),
            TlsIdentity.fromPem(folder.resolve(CERTIFICATE), folder.resolve(KEY))));
  }

  /// Issues a new server certificate from the CA in a directory, whatever the state of `cert.pem`
  /// and `key.pem`. An interrupted [#save] can leave those two missing or mismatched.
  ///
  /// @return empty if the CA's certificate or key is missing
  /// @throws IllegalArgumentException if the CA's files are corrupt or do not match
  public static Optional<LocalAuthority> reissue(
      Path directory,
      Collection<String> names,
      Collection<InetAddress> addresses,
      Instant now,
      SecureRandom random) {
    Path certificate = directory.resolve(AUTHORITY);
    Path key = directory.resolve(AUTHORITY_KEY);
    if (!Files.exists(certificate) || !Files.exists(key)) {
      return Optional.empty();
    }
    TlsIdentity ca = TlsIdentity.fromPem(certificate, key);
    try {
      return Optional.of(
          of(ca.certificates().getFirst(), ca.privateKey(), names, addresses, now, random));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("cannot sign with " + key + ": " + e.getMessage(), e);
    }
  }

  /// Writes `ca.pem`, `cert.pem` and the keys to both, `ca-key.pem` and `key.pem`, which are for
  /// the owner's eyes only.
  public void save(Path folder) throws IOException {
    try {
      DurableFile.createDirectories(folder);
      if (authorityKey.isPresent()) {
        write(folder, AUTHORITY_KEY, "PRIVATE KEY", authorityKey.get().getEncoded());
      }
      write(folder, AUTHORITY, "CERTIFICATE", authority.getEncoded());
      write(folder, KEY, "PRIVATE KEY", server.privateKey().getEncoded());
      write(folder, CERTIFICATE, "CERTIFICATE", server.certificates().getFirst().getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot encode the certificate", e);
    }
  }

  private static void write(Path folder, String name, String label, byte[] encoded)
      throws IOException {
    String lines =
        Base64.getMimeEncoder(LINE_CHARACTERS, "\n".getBytes(StandardCharsets.US_ASCII))
            .encodeToString(encoded);
    String pem = "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
    String permissions = label.endsWith("KEY") ? "rw-------" : "rw-r--r--";
    DurableFile.replace(
        folder.resolve(name),
        pem.getBytes(StandardCharsets.US_ASCII),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions)));
  }
}
