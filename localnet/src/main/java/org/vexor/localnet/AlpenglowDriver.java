package org.vexor.localnet;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.KnownContact;
import org.vexor.localnet.bank.Banks;
import org.vexor.localnet.votes.DirectElectors;
import org.vexor.localnet.votes.Electorate;
import org.vexor.localnet.votes.Electors;
import org.vexor.localnet.votes.Pace;
import org.vexor.localnet.votes.QuicElectors;
import org.vexor.localnet.votes.Verdicts;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.quic.PortLoops;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Certificate;
import org.vexor.solana.certificate.Finality;
import org.vexor.solana.certificate.RankMap;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.block.PohResult;
import org.vexor.votor.VotorListener;

/// Drives Alpenglow consensus: nodes exchange votes, a leader window starts when its parent is
/// ready, and block footers carry the certificates.
final class AlpenglowDriver implements ConsensusDriver {
  private final LocalnetContext context;
  private final Tip genesis;
  private final Electorate electorate;
  private final List<Verdicts> verdicts;
  private final Electors electors;
  private final StandstillDetector standstillDetector;
  private final Pace pace;
  private final Queue<WindowLeaders.Ready> ready = new ConcurrentLinkedQueue<>();
  private volatile Optional<Validators> validators = Optional.empty();
  private Optional<Topology> topology = Optional.empty();
  private volatile Optional<WindowLeaders> leaders = Optional.empty();

  /// The inputs that determine the vote connections, kept to detect changes.
  private record Topology(long down, List<List<KnownContact>> contacts) {}

  AlpenglowDriver(LocalnetContext context) {
    this.context = context;
    Cluster cluster = context.cluster();
    genesis = WindowLeaders.genesis(cluster);
    pace = new Pace(context.options().slotNs());
    electorate = cluster.electorate(genesis.block(), pace);
    standstillDetector = new StandstillDetector(cluster, context.faults(), context.clockNs());
    verdicts =
        IntStream.range(0, context.options().nodes())
            .mapToObj(node -> new Verdicts(new VoteEvents(node)))
            .toList();
    IntFunction<VotorListener> listeners = verdicts::get;
    var binding = new AtomicInteger();
    electors =
        context.options().byQuic()
            ? new QuicElectors(
                electorate,
                PortLoops.start(
                    "localnet-votes",
                    1,
                    () ->
                        context
                            .network()
                            .engine(
                                binding::get, FaultyNetwork.Traffic.OTHER, EngineOptions.DEFAULT)),
                Endpoint.loopback(0).toSocketAddress(),
                listeners,
                binding::set)
            : new DirectElectors(electorate, listeners, context.clockNs());
  }

  /// Forwards one node's consensus events to the rest of the localnet.
  private final class VoteEvents implements Verdicts.Hearer {
    private final int node;

    VoteEvents(int node) {
      this.node = node;
    }

    @Override
    public void finalized(Finality finality) {
      long slot = finality.block().slot();
      long nowNs = context.clockNs().getAsLong();
      standstillDetector.finalized(slot, nowNs);
      context.events().accept(new SlotEvent.Finalized(slot, node, nowNs, finality.isFast()));
      validators.ifPresent(all -> all.get(node).node().context().finality().finalized(finality));
      if (node == 0) {
        pace.finalized(slot, nowNs);
        context.view().finalized(slot);
      }
    }

    @Override
    public void parentReady(long slot, BlockRef parent) {
      ready.add(new WindowLeaders.Ready(node, slot, parent));
    }

    @Override
    public void skipped(long slot) {
      if (node == 0
          && context.faults().withheldReason(slot).isEmpty()
          && context.faults().canReceive(node, context.cluster().leaderOf(slot))) {
        pace.late();
      }
    }

    @Override
    public void notarized(Certificate certificate) {
      if (node == 0) {
        certificate.signers().votes().stream()
            .forEach(
                rank ->
                    context
                        .view()
                        .voted(
                            electorate.ranks().validators().get(rank).voteAccount(),
                            certificate.slot()));
      }
    }
  }

  @Override
  public Map<SocketKey, Endpoint> sockets(int node) {
    return electors
        .address(node)
        .map(address -> Map.of(SocketKey.ALPENGLOW, Endpoint.of(address)))
        .orElse(Map.of());
  }

  @Override
  public Parts start(Validators all, ShredRoutes routes, Optional<Banks> banks) {
    validators = Optional.of(all);
    for (Cluster.Member member : context.cluster().members()) {
      int node = member.number();
      all.get(node)
          .node()
          .context()
          .finality()
          .onVerified(footer -> footer.proof().forEach(each -> electors.certificate(node, each)));
    }
    BlockBuilder builder =
        new BlockBuilder(
            context.cluster(),
            context.options(),
            genesis,
            context.intake(),
            banks,
            context.chain());
    WindowLeaders made =
        new WindowLeaders(context, builder, routes, verdicts, ready, genesis, pace);
    leaders = Optional.of(made);
    return new Parts(made, context.options().byQuic() ? Optional.empty() : Optional.of(electors));
  }

  @Override
  public boolean isConnected() {
    return electors.isConnected();
  }

  @Override
  public void close() {
    electors.onClose();
  }

  @Override
  public void onBlockComplete(int node, BlockSummary block) {
    if (block.blockId().isEmpty()
        || block.parentBlockId().isEmpty()
        || block.content().poh() == PohResult.INVALID) {
      return;
    }
    standstillDetector.begin(context.clockNs().getAsLong());
    BlockRef made = new BlockRef(block.slot(), block.blockId().get());
    leaders.ifPresent(all -> all.onBlockComplete(node, made));
    electors.complete(
        node, made, new BlockRef(block.parentSlot().orElseThrow(), block.parentBlockId().get()));
  }

  @Override
  public void updateConnections() {
    Validators all = validators.orElseThrow();
    var now =
        new Topology(
            context.faults().state().down(),
            all.stream().map(each -> each.gossip().contacts()).toList());
    if (topology.equals(Optional.of(now))) {
      return;
    }
    topology = Optional.of(now);
    electors.follow(
        new Electors.Links() {
          @Override
          public boolean hears(int to, int from) {
            // Over QUIC the network drops the packets, and voters keep trying to connect.
            return (context.options().byQuic() && to != from)
                || context.faults().canReceive(to, from);
          }

          @Override
          public Optional<InetSocketAddress> address(int of, int by) {
            return all.get(by).socket(of, SocketKey.ALPENGLOW).map(Endpoint::toSocketAddress);
          }

          @Override
          public Map<Pubkey, InetSocketAddress> listeners(int by) {
            return all.get(by).externalSockets(SocketKey.ALPENGLOW).entrySet().stream()
                .collect(
                    Collectors.toMap(Map.Entry::getKey, each -> each.getValue().toSocketAddress()));
          }
        });
  }

  @Override
  public Optional<RankMap> ranks() {
    return Optional.of(electorate.ranks());
  }

  @Override
  public Optional<Standstill> standstill() {
    return standstillDetector.standstill();
  }
}
