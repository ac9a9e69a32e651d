package org.vexor.node.stream;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.vexor.node.stream.grpc.GrpcMethod;
import org.vexor.node.stream.grpc.GrpcServer;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.entries.EntryListener;
import org.vexor.turbine.entries.EntryStream;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;

/// Streams the entries of a running node by gRPC and into NATS, on a thread of its own: the one
/// that answers gRPC, as the way to another takes longer than all the rest.
public final class Streams implements ComponentSource, AutoCloseable {
  private static final int CLOSE_SECONDS = 2;

  private final ShredstreamFeed shredstream = new ShredstreamFeed();
  private final KnownTables tables;
  private final DeshredFeed deshred;
  private final GeyserFeed geyser;
  private final Optional<NatsFeed> nats;
  private final Optional<EntryEvents> events;
  private final Optional<GrpcServer> server;
  private final EntryStream entries;
  private final IoEventLoopGroup thread =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("vexor-streams", true), NioIoHandler.newFactory());

  /// Starts to listen for subscribers.
  ///
  /// @throws IOException when the address cannot be bound
  public Streams(InetSocketAddress address) throws IOException {
    this(
        Optional.of(address),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        new KnownTables(),
        Optional.empty());
  }

  /// Starts to stream.
  ///
  /// @param grpc where to listen for subscribers
  /// @param nats gets all of it; closed with this
  /// @param events gets all of it; closed with this
  /// @param ledger has what went by
  /// @param tables learns from all of it; closed with this
  /// @param rpc asked what shreds do not tell
  /// @throws IOException when the address cannot be bound; then nothing is closed
  public Streams(
      Optional<InetSocketAddress> grpc,
      Optional<NatsFeed> nats,
      Optional<EntryEvents> events,
      Optional<StoreContent> ledger,
      KnownTables tables,
      Optional<ClusterRpc> rpc)
      throws IOException {
    this.tables = tables;
    this.nats = nats;
    this.events = events;
    deshred = new DeshredFeed(tables);
    geyser = new GeyserFeed(ledger, tables, rpc.isPresent());
    server = grpc.isEmpty() ? Optional.empty() : Optional.of(listen(grpc.get(), methods(rpc)));
    List<EntryListener> all = new ArrayList<>();
    if (server.isPresent()) {
      all.addAll(List.of(shredstream, deshred, geyser));
    }
    nats.ifPresent(all::add);
    events.ifPresent(all::add);
    all.add(tables); // the others are in a hurry
    entries = new EntryStream(new EntryListeners(List.copyOf(all)), thread.next());
  }

  private GrpcServer listen(InetSocketAddress address, Map<String, GrpcMethod> methods)
      throws IOException {
    try {
      return new GrpcServer(thread.next(), address, methods);
    } catch (IOException e) {
      var _ = thread.shutdownGracefully(0, 0, TimeUnit.SECONDS);
      throw e;
    }
  }

  private Map<String, GrpcMethod> methods(Optional<ClusterRpc> rpc) {
    Map<String, GrpcMethod> methods = new HashMap<>(GeyserAnswers.of(geyser));
    methods.putAll(new AskedAnswers(rpc).methods());
    methods.put(ShredstreamFeed.PATH, shredstream);
    methods.put(DeshredFeed.PATH, deshred);
    methods.put(GeyserFeed.PATH, geyser);
    return methods;
  }

  /// Takes verified shreds, received and rebuilt, on the thread that verifies.
  public ShredSink sink() {
    return entries;
  }

  /// Hears what became of their blocks, on the same thread.
  public BlockListener blocks() {
    return new BlockListener() {
      @Override
      public void finished(BlockSummary block) {
        geyser.finished(block);
        entries.finished(block);
      }

      @Override
      public void abandoned(BlockSummary partial, AbandonReason reason) {
        entries.abandoned(partial, reason);
      }

      @Override
      public void replaced(BlockRef by) {
        entries.replaced(by);
      }
    };
  }

  /// Reports the next entry of the finalized chain. Thread-safe.
  public void finalized(ChainEntry entry) {
    entries.follow(entry);
  }

  /// Whether the stream thread is falling behind.
  public boolean isCongested() {
    return entries.isCongested();
  }

  /// Whether it listens for subscribers of gRPC.
  public boolean answers() {
    return server.isPresent();
  }

  /// Where it listens.
  ///
  /// @throws java.util.NoSuchElementException when it was not asked to
  public InetSocketAddress address() {
    return server.orElseThrow().address();
  }

  @Override
  public List<ComponentStatus> status() {
    int subscribers = shredstream.subscribers() + deshred.subscribers() + geyser.subscribers();
    subscribers += events.map(EntryEvents::subscribers).orElse(0);
    long dropped = entries.dropped();
    List<ComponentStatus> rows = new ArrayList<>();
    rows.add(
        new ComponentStatus(
            "streams",
            State.READY,
            "",
            "%d subscribers, %,d shreds lost to them".formatted(subscribers, dropped),
            "",
            Map.of("subscribers", subscribers, "dropped", dropped)));
    rows.addAll(tables.status());
    nats.ifPresent(feed -> rows.addAll(feed.status()));
    return rows;
  }

  /// Ends all calls, when those that told it of shreds and blocks have stopped.
  @Override
  public void close() {
    var _ = thread.submit(entries::close).awaitUninterruptibly();
    server.ifPresent(GrpcServer::close);
    var _ =
        thread
            .shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
            .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    events.ifPresent(EntryEvents::close);
    nats.ifPresent(NatsFeed::close);
    tables.close();
  }
}
