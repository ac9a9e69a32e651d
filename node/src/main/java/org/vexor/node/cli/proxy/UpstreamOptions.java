package org.vexor.node.cli.proxy;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.gateway.masque.CredentialReload;
import org.vexor.gateway.masque.ProxyAccess;
import org.vexor.masque.ProxyClient;
import org.vexor.node.cli.options.Validated;
import org.vexor.node.settings.Secret;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Option;

/// The options for chaining `vexor proxy` through an upstream proxy.
final class UpstreamOptions implements Validated {
  @Option(
      names = "--upstream",
      paramLabel = "URL",
      description =
          "Chain UDP and TCP tunnels through the upstream proxy at https://[NAME:PASSWORD@]HOST:PORT, which then also resolves the host names of destinations")
  private @Nullable String url;

  @Option(
      names = "--upstream-ca",
      paramLabel = "FILE",
      description =
          "PEM file with the CAs of the upstream proxy's certificate (default: the CAs of the JVM and the system)")
  private @Nullable Path caFile;

  @Secret
  @Option(
      names = "--upstream-auth",
      paramLabel = "FILE",
      description =
          "Upstream credentials: a file with 'basic NAME PASSWORD' or 'bearer NAME TOKEN', or inline NAME:PASSWORD or bearer:TOKEN (visible in ps)")
  private @Nullable String credentials;

  /// Starts the client for the upstream proxy, if `--upstream` is set. The caller must close it.
  Optional<ProxyClient> start() throws ConfigException {
    Optional<ProxyAccess> access = access();
    if (access.isEmpty()) {
      return Optional.empty();
    }
    var reload = new CredentialReload(access.get());
    ProxyClient client = ProxyClient.start(access.get().options());
    reload.start(client.client());
    return Optional.of(client);
  }

  private Optional<ProxyAccess> access() throws ConfigException {
    if (url == null) {
      if (caFile != null || credentials != null) {
        throw new ConfigException("--upstream-ca and --upstream-auth require --upstream URL");
      }
      return Optional.empty();
    }
    // The empty arguments mean: no pinned key, no client certificate or key, and any HTTP version.
    return Optional.of(
        new ProxyAccess(
            url,
            Optional.ofNullable(caFile),
            Optional.empty(),
            Optional.ofNullable(credentials),
            Optional.empty(),
            Optional.empty(),
            List.of()));
  }

  /// Checks the options for `vexor config check`, without connecting, and returns the parsed
  /// values.
  @Override
  public List<?> validate() throws ConfigException {
    Optional<ProxyAccess> access = access();
    return List.of(access.isEmpty() ? Optional.empty() : Optional.of(access.get().options()));
  }
}
