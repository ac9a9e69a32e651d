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
/// @param credentials a `.creds` file
/// @param replicas of a stream that the node creates
/// @param bufferBytes of batches that wait for the server
public record NatsConfig(
    List<URI> servers, String stream, Optional<Path> credentials, int replicas, long bufferBytes) {
  public static final long DEFAULT_BUFFER_BYTES = 64L << 20;

  public NatsConfig {
    servers = List.copyOf(servers);
  }

  /// The hosts, without secrets.
  @Override
  public String toString() {
    return servers.stream().map(URI::getHost).distinct().collect(Collectors.joining(", "));
  }
}
