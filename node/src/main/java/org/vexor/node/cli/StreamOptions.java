package org.vexor.node.cli;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.node.stream.StreamService;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.NodeConfig;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Whether a node gives what it receives to other programs.
final class StreamOptions {
  @Option(
      names = "--grpc",
      paramLabel = "[ADDR:]PORT",
      description =
          "stream entries and transactions there by gRPC while their slot is still coming in, for"
              + " clients of ShredStream and Yellowstone; anyone who reaches the port may read;"
              + " without ADDR to this host only (default: none)")
  private @Nullable String bind;

  @Option(
      names = "--sse",
      paramLabel = "[ADDR:]PORT",
      description =
          "tell of the same transactions by server-sent events at http://ADDR:PORT/entries, for"
              + " browsers and scripts; anyone who reaches the port may read; without ADDR to this"
              + " host only (default: none)")
  private @Nullable String sse;

  @Mixin private LookupTableOptions lookupTables = new LookupTableOptions();

  @Option(
      names = "--forward",
      paramLabel = "ADDR:PORT",
      split = ",",
      description =
          "send every shred that is received or rebuilt there by UDP, once, as it is on the wire;"
              + " several with commas (default: nowhere)")
  private List<String> targets = List.of();

  @Option(
      names = "--nats",
      paramLabel = "URL",
      description =
          "put entries into a stream of this NATS server with JetStream while their slot is still"
              + " coming in; several nodes may feed one stream (default: none)")
  private @Nullable String nats;

  @Option(
      names = "--nats-stream",
      paramLabel = "NAME",
      defaultValue = "vexor",
      description =
          "the stream, and what its subjects begin with; made if it is not there (default"
              + " ${DEFAULT-VALUE})")
  private String natsStream = "";

  void configure(NodeConfig.Builder node) throws UserException {
    try {
      node.forward(targets.stream().map(Endpoint::parse).toList());
    } catch (IllegalArgumentException e) {
      throw new UserException("--forward: " + e.getMessage(), e);
    }
    if (bind != null || nats != null || sse != null) {
      node.service(
          new StreamService(
              new StreamService.Config(
                  address("--grpc", bind),
                  address("--sse", sse),
                  nats == null ? Optional.empty() : Optional.of(natsServer(nats)),
                  natsStream,
                  lookupTables.maxBytes())));
    }
  }

  private static Optional<InetSocketAddress> address(String option, @Nullable String text)
      throws UserException {
    try {
      return Optional.ofNullable(text).map(MetricsOption::address);
    } catch (IllegalArgumentException e) {
      throw new UserException(option + " " + text + ": " + e.getMessage(), e);
    }
  }

  private URI natsServer(String url) throws UserException {
    if (!natsStream.matches("[A-Za-z0-9_-]{1,64}")) {
      throw new UserException(
          "--nats-stream: a name is of 1 to 64 letters, digits, '-' and '_', not '%s'"
              .formatted(natsStream));
    }
    try {
      URI server = URI.create(url.contains("://") ? url : "nats://" + url);
      if (server.getHost() == null) {
        throw new IllegalArgumentException("no host");
      }
      return server;
    } catch (IllegalArgumentException _) { // its words may hold the password
      throw new UserException("--nats: not a URL as nats://USER:PASSWORD@HOST:4222");
    }
  }
}
