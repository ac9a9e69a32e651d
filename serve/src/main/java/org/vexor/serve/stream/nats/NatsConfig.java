package org.vexor.serve.stream.nats;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Settings of the NATS output.
///
/// @param servers the URLs of the servers of one NATS cluster, which may contain secrets
/// @param stream the stream's name and subject prefix
/// @param credentials a `.creds` file, or a file with an NKey seed
/// @param certificate the client certificate for mutual TLS
/// @param domain the JetStream domain
/// @param replicas the number of replicas, if the node has to create the stream
/// @param maxBytes the stream's size limit, if the node has to create the stream
public record NatsConfig(
    List<URI> servers,
    String stream,
    Optional<Path> credentials,
    Optional<Certificate> certificate,
    Optional<String> domain,
    int replicas,
    Optional<Long> maxBytes) {
  /// The PEM files with the client's certificate chain and private key.
  public record Certificate(Path chain, Path key) {}

  public NatsConfig {
    servers = List.copyOf(servers);
  }

  /// Returns only the host names of the servers, so that no password or token is printed.
  @Override
  public String toString() {
    return servers.stream().map(URI::getHost).distinct().collect(Collectors.joining(", "));
  }
}
