package org.vexor.node.cli;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.ProxyClient;
import org.vexor.node.masque.ProxyAccess;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Option;

/// The proxy behind a proxy.
final class UpstreamOptions {
  @Option(
      names = "--upstream",
      paramLabel = "URL",
      description =
          "reach all targets by another proxy, https://[NAME:PASSWORD@]HOST:PORT; names are looked up"
              + " there")
  private @Nullable String url;

  @Option(
      names = "--upstream-ca",
      paramLabel = "F",
      description = "PEM file: authorities of its certificate (default: the JVM's)")
  private @Nullable Path ca;

  @Option(
      names = "--upstream-auth",
      paramLabel = "F",
      description = "what it knows this proxy by, as --auth of 'vexor tunnel'")
  private @Nullable String auth;

  Optional<ProxyClient> start() throws ConfigException {
    if (url == null) {
      if (ca != null || auth != null) {
        throw new ConfigException(
            "--upstream-ca and --upstream-auth are about a proxy: --upstream URL");
      }
      return Optional.empty();
    }
    var access =
        new ProxyAccess(
            url,
            Optional.ofNullable(ca),
            Optional.empty(),
            Optional.ofNullable(auth),
            Optional.empty(),
            Optional.empty(),
            List.of());
    return Optional.of(ProxyClient.start(access.options()));
  }
}
