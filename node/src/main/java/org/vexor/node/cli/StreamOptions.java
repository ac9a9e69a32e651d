package org.vexor.node.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.node.run.BlockListeners;
import org.vexor.node.run.Ledger;
import org.vexor.node.status.Components;
import org.vexor.node.stream.EntryEvents;
import org.vexor.node.stream.Forward;
import org.vexor.node.stream.KnownTables;
import org.vexor.node.stream.NatsFeed;
import org.vexor.node.stream.Streams;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortException;
import org.vexor.packet.select.PacketEngines;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.store.ChainEntry;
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

  /// Each costs as much as all that the node receives.
  private static final int MOST_TARGETS = 16;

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

  /// The streams, if there are any.
  record Opened(Optional<Streams> streams, Optional<Forward> forward) implements AutoCloseable {
    /// Adds a row for each.
    void show(Components components) {
      streams.ifPresent(components::add);
      forward.ifPresent(components::add);
    }

    /// Where shreds go that also go to `other`, and those of them that may leave this node.
    ReceiverOptions.Takers with(ShredSink other) {
      return new ReceiverOptions.Takers(
          streams.map(open -> open.sink().and(other)).orElse(other),
          forward.map(Forward::sink).orElse(ShredSink.NONE));
    }

    /// Who hears of blocks when `other` does.
    BlockListener with(BlockListener other) {
      return streams
          .<BlockListener>map(open -> new BlockListeners(List.of(open.blocks(), other)))
          .orElse(other);
    }

    /// Whether anybody can subscribe by gRPC.
    boolean answers() {
      return streams.isPresent() && streams.get().answers();
    }

    void finalized(ChainEntry entry) {
      streams.ifPresent(open -> open.finalized(entry));
    }

    @Override
    public void close() {
      streams.ifPresent(Streams::close);
      forward.ifPresent(Forward::close);
    }
  }

  /// Starts what was asked for, and says where it listens.
  ///
  /// @param ledger has what went by
  /// @throws UserException when an address is none, or cannot be bound
  Opened open(Optional<Ledger> ledger, ClusterOptions cluster, PrintWriter messages)
      throws UserException {
    Optional<Forward> forward = forward();
    try {
      return new Opened(listen(ledger, cluster, messages), forward);
    } catch (UserException e) {
      forward.ifPresent(Forward::close);
      throw e;
    }
  }

  private Optional<Forward> forward() throws UserException {
    if (targets.isEmpty()) {
      return Optional.empty();
    }
    if (targets.size() > MOST_TARGETS) {
      throw new UserException(
          "--forward: %d addresses, but %d is the most".formatted(targets.size(), MOST_TARGETS));
    }
    try {
      List<Endpoint> addresses = targets.stream().map(Endpoint::parse).toList();
      return Optional.of(new Forward(PacketEngines.local(EngineOptions.DEFAULT), addresses));
    } catch (IllegalArgumentException | PortException e) {
      throw new UserException("--forward: " + e.getMessage(), e);
    }
  }

  private Optional<Streams> listen(
      Optional<Ledger> ledger, ClusterOptions cluster, PrintWriter messages) throws UserException {
    if (bind == null && nats == null && sse == null) {
      return Optional.empty();
    }
    Optional<NatsFeed> feed = nats == null ? Optional.empty() : Optional.of(feed(nats));
    Optional<EntryEvents> events = Optional.empty();
    // It lives as long as the node.
    Optional<ClusterRpc> rpc =
        cluster.asksRpc() ? Optional.of(new ClusterRpc(cluster.rpcClient())) : Optional.empty();
    KnownTables tables =
        rpc.map(node -> new KnownTables(node::addressTables)).orElseGet(KnownTables::new);
    try {
      Optional<InetSocketAddress> address = Optional.ofNullable(bind).map(MetricsOption::address);
      if (sse != null) {
        events = Optional.of(events(sse, tables, messages));
      }
      var streams = new Streams(address, feed, events, ledger.map(Ledger::content), tables, rpc);
      if (address.isPresent()) {
        messages.println("  gRPC          http://%s".formatted(Endpoint.of(streams.address())));
        messages.flush();
      }
      return Optional.of(streams);
    } catch (UserException e) {
      feed.ifPresent(NatsFeed::close);
      throw e;
    } catch (IOException | IllegalArgumentException e) {
      feed.ifPresent(NatsFeed::close);
      events.ifPresent(EntryEvents::close);
      throw new UserException("--grpc " + bind + ": " + e.getMessage(), e);
    }
  }

  private static EntryEvents events(String bind, KnownTables tables, PrintWriter messages)
      throws UserException {
    try {
      var events = new EntryEvents(MetricsOption.address(bind), tables);
      messages.println(
          "  events        http://%s/entries".formatted(Endpoint.of(events.address())));
      messages.flush();
      return events;
    } catch (IOException | IllegalArgumentException e) {
      throw new UserException("--sse " + bind + ": " + e.getMessage(), e);
    }
  }

  private NatsFeed feed(String url) throws UserException {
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
      return new NatsFeed(server.toString(), server.getHost(), natsStream);
    } catch (IllegalArgumentException _) { // its words may hold the password
      throw new UserException("--nats: not a URL as nats://USER:PASSWORD@HOST:4222");
    }
  }
}
