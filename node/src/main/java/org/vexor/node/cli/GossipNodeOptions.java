package org.vexor.node.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.cluster.Entrypoints;
import org.vexor.solana.crypto.Keypair;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The gossip identity and the contacts file.
final class GossipNodeOptions {
  private static final System.Logger LOG = System.getLogger(GossipNodeOptions.class.getName());

  @Mixin private final IdentityOption identity = new IdentityOption();

  @Option(
      names = "--contacts",
      paramLabel = "FILE",
      description = "File that stores known gossip peers, to bootstrap from them after a restart")
  private @Nullable Path contacts;

  Keypair keypair() throws UserException {
    return identity.keypair();
  }

  Optional<Keypair> configuredKeypair() throws UserException {
    return identity.isGiven() ? Optional.of(identity.keypair()) : Optional.empty();
  }

  Optional<Path> contactFile() {
    return Optional.ofNullable(contacts);
  }

  /// The addresses of the entrypoints. A name that does not resolve is a warning if another does.
  static List<Endpoint> entrypoints(List<String> texts) throws UserException {
    var endpoints = new ArrayList<Endpoint>();
    var failures = new ArrayList<UserException>();
    for (String text : entrypointNames(texts).names()) {
      try {
        endpoints.add(endpoint("--entrypoint", text));
      } catch (UserException e) {
        failures.add(e);
      }
    }
    if (endpoints.isEmpty() && !failures.isEmpty()) {
      throw failures.getFirst();
    }
    failures.forEach(e -> LOG.log(System.Logger.Level.WARNING, "{0}", e.getMessage()));
    return endpoints;
  }

  static Entrypoints entrypointNames(List<String> texts) throws UserException {
    try {
      return new Entrypoints(texts);
    } catch (IllegalArgumentException e) {
      throw new UserException("--entrypoint: " + e.getMessage(), e);
    }
  }

  static Endpoint endpoint(String option, String text) throws UserException {
    try {
      return Endpoint.parse(text);
    } catch (IllegalArgumentException e) {
      throw new UserException(option + ": " + e.getMessage(), e);
    }
  }
}
