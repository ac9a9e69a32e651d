package org.vexor.node.cli.options;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.cluster.Entrypoints;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.crypto.Keypair;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options for a node's gossip identity and its file of known peers. This class also parses
/// gossip addresses.
public final class GossipNodeOptions {
  private static final System.Logger LOG = System.getLogger(GossipNodeOptions.class.getName());

  @Mixin private final IdentityOption identityOption = new IdentityOption();

  @Option(
      names = "--contacts",
      paramLabel = "FILE",
      description =
          "File that stores known gossip peers, so that the node can rejoin the cluster through them after a restart")
  private @Nullable Path contactsPath;

  /// Returns the keypair of `--identity`, or a newly generated one if that option is not set.
  public Keypair keypair() throws ConfigException {
    return identityOption.keypair();
  }

  /// Returns the keypair of `--identity`, or empty if that option is not set.
  public Optional<Keypair> configuredKeypair() throws ConfigException {
    return identityOption.isSet() ? Optional.of(identityOption.keypair()) : Optional.empty();
  }

  public Optional<Path> contactFile() {
    return Optional.ofNullable(contactsPath);
  }

  /// Resolves the values of `--entrypoint`, which are the `HOST:PORT` gossip addresses through
  /// which a node joins a cluster. An entrypoint that does not resolve is skipped with a logged
  /// warning, provided that at least one other resolves.
  ///
  /// @throws ConfigException if an entrypoint is malformed or none resolves
  public static List<Endpoint> resolveEntrypoints(List<String> hostPorts) throws ConfigException {
    var endpoints = new ArrayList<Endpoint>();
    var failures = new ArrayList<ConfigException>();
    for (String text : parseEntrypoints(hostPorts).names()) {
      try {
        endpoints.add(endpoint("--entrypoint", text));
      } catch (ConfigException e) {
        failures.add(e);
      }
    }
    if (endpoints.isEmpty() && !failures.isEmpty()) {
      throw failures.getFirst();
    }
    failures.forEach(e -> LOG.log(System.Logger.Level.WARNING, "{0}", e.getMessage()));
    return endpoints;
  }

  /// Checks the syntax of the values of `--entrypoint`, without resolving them.
  public static Entrypoints parseEntrypoints(List<String> hostPorts) throws ConfigException {
    return ConfigException.parse("--entrypoint", () -> new Entrypoints(hostPorts));
  }

  /// Parses and resolves `HOST:PORT`.
  ///
  /// @param option the option's name, for the error message
  public static Endpoint endpoint(String option, String text) throws ConfigException {
    return ConfigException.parse(option, () -> Endpoint.parse(text));
  }
}
