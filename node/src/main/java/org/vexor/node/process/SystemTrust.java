package org.vexor.node.process;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.KeyStoreSpi;
import java.security.Provider;
import java.security.Security;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Collections;
import java.util.Date;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.base.text.Environment;

/// A security provider that adds the operating system's CA bundle, or the file named by
/// `SSL_CERT_FILE`, to the JVM's default trust store. The Java runtime that ships with Vexor would
/// otherwise trust only the CAs that it was built with.
public final class SystemTrust extends Provider {
  private static final String KEY_STORE_TYPE = "VexorSystemTrust";
  private static final List<String> CA_BUNDLE_PATHS =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/ca-bundle.pem",
          "/etc/ssl/cert.pem");

  private SystemTrust() {
    super(KEY_STORE_TYPE, "1", "CAs of the JDK and the operating system");
    put("KeyStore." + KEY_STORE_TYPE, Store.class.getName());
  }

  /// Installs this provider as the default trust store, unless `javax.net.ssl.trustStore` or
  /// `javax.net.ssl.trustStoreType` is set. No certificates are read until TLS is first used.
  public static void install() {
    if (System.getProperty("javax.net.ssl.trustStore") != null
        || System.getProperty("javax.net.ssl.trustStoreType") != null) {
      return;
    }
    Security.addProvider(new SystemTrust());
    System.setProperty("javax.net.ssl.trustStoreType", KEY_STORE_TYPE);
  }

  /// A read-only key store of trusted certificates.
  public static final class Store extends KeyStoreSpi {
    private final Map<String, Certificate> certificatesByAlias = new HashMap<>();

    /// Loads the JDK's trusted certificates, and then the file named by `SSL_CERT_FILE` or else the
    /// first readable CA bundle of the operating system.
    ///
    /// @param cacerts the JDK's own trust store
    @Override
    public void engineLoad(@Nullable InputStream cacerts, char @Nullable [] password)
        throws IOException {
      try {
        KeyStore jdkStore = KeyStore.getInstance(KeyStore.getDefaultType());
        jdkStore.load(cacerts, password);
        for (String alias : Collections.list(jdkStore.aliases())) {
          if (jdkStore.isCertificateEntry(alias)) {
            certificatesByAlias.put(alias, jdkStore.getCertificate(alias));
          }
        }
      } catch (GeneralSecurityException e) {
        throw new IOException("cannot read the JDK's trust store", e);
      }
      Optional.ofNullable(Environment.PROCESS.get("SSL_CERT_FILE"))
          .filter(name -> !name.isEmpty())
          .map(Path::of)
          .or(() -> CA_BUNDLE_PATHS.stream().map(Path::of).filter(Files::isReadable).findFirst())
          .ifPresent(this::addBundle);
    }

    private void addBundle(Path bundle) {
      try (InputStream in = new BufferedInputStream(Files.newInputStream(bundle))) {
        CertificateFactory.getInstance("X.509")
            .generateCertificates(in)
            .forEach(root -> certificatesByAlias.put("system-" + certificatesByAlias.size(), root));
      } catch (IOException | GeneralSecurityException e) {
        System.getLogger(SystemTrust.class.getName())
            .log(
                System.Logger.Level.WARNING,
                "cannot read the CA bundle " + bundle + ": " + e + "; check SSL_CERT_FILE");
      }
    }

    @Override
    public @Nullable Certificate engineGetCertificate(String alias) {
      return certificatesByAlias.get(alias);
    }

    @Override
    public Enumeration<String> engineAliases() {
      return Collections.enumeration(certificatesByAlias.keySet());
    }

    @Override
    public boolean engineContainsAlias(String alias) {
      return certificatesByAlias.containsKey(alias);
    }

    @Override
    public boolean engineIsCertificateEntry(String alias) {
      return certificatesByAlias.containsKey(alias);
    }

    @Override
    public int engineSize() {
      return certificatesByAlias.size();
    }

    @Override
    public @Nullable String engineGetCertificateAlias(Certificate certificate) {
      return certificatesByAlias.keySet().stream()
          .filter(alias -> certificate.equals(certificatesByAlias.get(alias)))
          .findFirst()
          .orElse(null);
    }

    @Override
    public boolean engineIsKeyEntry(String alias) {
      return false;
    }

    @Override
    public @Nullable Key engineGetKey(String alias, char[] password) {
      return null;
    }

    @Override
    public Certificate @Nullable [] engineGetCertificateChain(String alias) {
      return null;
    }

    @Override
    public @Nullable Date engineGetCreationDate(String alias) {
      return null;
    }

    @Override
    public void engineSetKeyEntry(String alias, Key key, char[] password, Certificate[] chain) {
      throw new UnsupportedOperationException("read-only");
    }

    @Override
    public void engineSetKeyEntry(String alias, byte[] key, Certificate[] chain) {
      throw new UnsupportedOperationException("read-only");
    }

    @Override
    public void engineSetCertificateEntry(String alias, Certificate certificate) {
      throw new UnsupportedOperationException("read-only");
    }

    @Override
    public void engineDeleteEntry(String alias) {
      throw new UnsupportedOperationException("read-only");
    }

    @Override
    public void engineStore(OutputStream out, char[] password) {
      throw new UnsupportedOperationException("read-only");
    }
  }
}
