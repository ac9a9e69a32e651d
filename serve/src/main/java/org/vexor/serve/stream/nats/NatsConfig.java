package org.vexor.serve.stream.nats;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Settings of the NATS output.
///
/// @param servers of one cluster; the URLs may contain secrets
/// @param stream the stream's name and subject prefix
/// @param credentials a `.creds` file, or an NKey seed
/// @param certificate for mutual TLS
/// @param domain the JetStream domain
/// @param replicas of a stream that the node creates; likewise `maxBytes`
public record NatsConfig(
    List<URI> servers,
    String stream,
    Optional<Path> credentials,
    Optional<Certificate> certificate,
    Optional<String> domain,
    int replicas,
    Optional<Long> maxBytes) {
  /// PEM files.
  public record Certificate(Path chain, Path key) {}

  public NatsConfig {
    servers = List.copyOf(servers);
  }

  /// The hosts, without secrets.
  @Override
  public String toString() {
    return servers.stream().map(URI::getHost).distinct().collect(Collectors.joining(", "));
  }
}
