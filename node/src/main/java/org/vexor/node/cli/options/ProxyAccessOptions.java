package org.vexor.node.cli.options;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.gateway.masque.ProxyAccess;
import org.vexor.node.settings.Secret;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Option;

/// The options for connecting to a MASQUE proxy, shared by `vexor tunnel` and `vexor doctor`.
public final class ProxyAccessOptions implements Validated {
  @Option(
      names = "--proxy",
      paramLabel = "URL",
      required = true,
      description =
          "MASQUE proxy: https://HOST:PORT, HOST:PORT, or a URI template with {target_host} and"
              + " {target_port}")
  private String proxyUrl = "";

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description =
          "PEM file with the CAs of the proxy's certificate (default: the CAs of the JVM and the system)")
  private @Nullable Path caFile;

  @Option(
      names = "--proxy-key",
      paramLabel = "HEX",
      description = "Pin the Ed25519 public key of the proxy's certificate instead of using --ca")
  private @Nullable String proxyPublicKeyHex;

  @Secret
  @Option(
      names = "--auth",
      paramLabel = "FILE|NAME:PASSWORD",
      description =
          "Proxy credentials: a file with 'basic NAME PASSWORD' or 'bearer NAME TOKEN', or inline NAME:PASSWORD or bearer:TOKEN (visible in ps)")
  private @Nullable String credentials;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "PEM file with the client certificate (mTLS)")
  private @Nullable Path clientCertificateFile;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "PEM file with the private key for --cert (PKCS#8)")
  private @Nullable Path clientPrivateKeyFile;

  @Option(
      names = "--http-versions",
      paramLabel = "V[,V]",
      split = ",",
      description =
          "HTTP versions allowed for the connection to the proxy: 3, 2, 1.1 (default: all, newest first)")
  private List<String> httpVersions = List.of();

  /// Returns the proxy's address, trust settings and credentials that these options specify.
  public ProxyAccess access() {
    return new ProxyAccess(
        proxyUrl,
        Optional.ofNullable(caFile),
        Optional.ofNullable(proxyPublicKeyHex),
        Optional.ofNullable(credentials),
        Optional.ofNullable(clientCertificateFile),
        Optional.ofNullable(clientPrivateKeyFile),
        httpVersions);
  }

  /// Checks the options and reads the files that they name. Does nothing if `--proxy` is not set,
  /// which `vexor config check` allows.
  @Override
  public List<?> validate() throws ConfigException {
    return proxyUrl.isEmpty() ? List.of() : List.of(access().options());
  }
}
