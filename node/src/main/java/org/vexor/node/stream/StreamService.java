package org.vexor.node.stream;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.Service;
import org.vexor.runtime.ledger.Ledger;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.rpc.ClusterRpc;

/// Streams a node's entries and finality over gRPC, server-sent events and NATS.
public final class StreamService implements Service {
  /// The outputs to open.
  ///
  /// @param nats may contain credentials
  /// @param lookupTableBytes capacity of the lookup table cache
  public record Config(
      Optional<InetSocketAddress> grpc,
      Optional<InetSocketAddress> sse,
      Optional<URI> nats,
      String natsStream,
      long lookupTableBytes) {}

  private final Config config;
  private Optional<Streams> streams = Optional.empty();

  public StreamService(Config config) {
    this.config = config;
  }

  @Override
  public void prepare(NodeContext node) throws ConfigException {
    Streams opened = open(node);
    streams = Optional.of(opened);
    node.subscribe().shreds(opened.sink());
    node.subscribe().blocks(opened.blocks());
    node.subscribe().chain(opened::finalized);
    node.subscribe().backPressure(opened::isCongested);
  }

  private Streams open(NodeContext node) throws ConfigException {
    Optional<ClusterRpc> rpc = node.rpcClient().map(ClusterRpc::new);
    KnownTables tables =
        new KnownTables(
            rpc.map(client -> client::addressTables), config.lookupTableBytes(), System::nanoTime);
    Optional<NatsFeed> nats = Optional.empty();
    Optional<EntryEvents> events = Optional.empty();
    String option = "--nats";
    try {
      nats =
          config
              .nats()
              .map(url -> new NatsFeed(url.toString(), url.getHost(), config.natsStream()));
      if (config.sse().isPresent()) {
        option = "--sse " + Endpoint.of(config.sse().get());
        events = Optional.of(new EntryEvents(config.sse().get(), tables));
        node.log()
            .info(
                "  events        http://%s/entries".formatted(Endpoint.of(events.get().address())));
      }
      option = "--grpc " + config.grpc().map(address -> Endpoint.of(address).toString()).orElse("");
      var opened =
          new Streams(config.grpc(), nats, events, node.ledger().map(Ledger::content), tables, rpc);
      if (opened.answers()) {
        node.log().info("  gRPC          http://" + Endpoint.of(opened.address()));
      }
      return opened;
    } catch (IOException | IllegalArgumentException e) {
      nats.ifPresent(NatsFeed::close);
      events.ifPresent(EntryEvents::close);
      tables.close();
      // The NATS client's message may contain the password.
      throw new ConfigException(
          option + ": " + (e instanceof IOException ? e.getMessage() : "invalid address"), e);
    }
  }

  @Override
  public List<ComponentStatus> status() {
    return streams.map(Streams::status).orElse(List.of());
  }

  @Override
  public void close() {
    streams.ifPresent(Streams::close);
  }
}
