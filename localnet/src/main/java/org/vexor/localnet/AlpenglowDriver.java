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
import org.vexor.localnet.votes.AdaptiveTimeout;
import org.vexor.localnet.votes.DirectVoters;
import org.vexor.localnet.votes.FooterCollector;
import org.vexor.localnet.votes.QuicVoters;
import org.vexor.localnet.votes.ValidatorSet;
import org.vexor.localnet.votes.Voters;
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
  private final ValidatorSet validatorSet;
  private final List<FooterCollector> footerCollector;
  private final Voters voters;
  private final StandstillDetector standstillDetector;
  private final AdaptiveTimeout adaptiveTimeout;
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
    adaptiveTimeout = new AdaptiveTimeout(context.options().slotNs());
    validatorSet = cluster.validatorSet(genesis.block(), adaptiveTimeout);
    standstillDetector = new StandstillDetector(cluster, context.faults(), context.clockNs());
    footerCollector =
        IntStream.range(0, context.options().nodes())
            .mapToObj(node -> new FooterCollector(new VoteEvents(node)))
            .toList();
    IntFunction<VotorListener> listeners = footerCollector::get;
    var binding = new AtomicInteger();
    voters =
        context.options().byQuic()
            ? new QuicVoters(
                validatorSet,
                PortLoops.start(
                    "localnet-votes",
                    1,
                    () ->
                        context
                            .network()
                            .engine(
                                binding::get, FaultyNetwork.Traffic.OTHER, EngineOptions.ETHERNET)),
                Endpoint.loopback(0).toSocketAddress(),
                listeners,
                binding::set)
            : new DirectVoters(validatorSet, listeners, context.clockNs());
  }

  /// Forwards one node's consensus events to the rest of the localnet.
  private final class VoteEvents implements FooterCollector.Hearer {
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
        adaptiveTimeout.finalized(slot, nowNs);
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
        adaptiveTimeout.late();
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
                            validatorSet.ranks().validators().get(rank).voteAccount(),
                            certificate.slot()));
      }
    }
  }

  @Override
  public Map<SocketKey, Endpoint> sockets(int node) {
    return voters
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
          .onVerified(footer -> footer.proof().forEach(each -> voters.certificate(node, each)));
    }
    BlockBuilder builder =
        new BlockBuilder(
            context.cluster(),
            context.options(),
            genesis,
            context.leaderPools(),
            banks,
            context.chain());
    WindowLeaders made =
        new WindowLeaders(
            context, builder, routes, footerCollector, ready, genesis, adaptiveTimeout);
    leaders = Optional.of(made);
    return new Parts(made, context.options().byQuic() ? Optional.empty() : Optional.of(voters));
  }

  @Override
  public boolean isConnected() {
    return voters.isConnected();
  }

  @Override
  public void close() {
    voters.onClose();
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
    voters.complete(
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
    voters.follow(
        new Voters.Links() {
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
    return Optional.of(validatorSet.ranks());
  }

  @Override
  public Optional<Standstill> standstill() {
    return standstillDetector.standstill();
  }
}
