package org.vexor.node.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.node.cluster.EpochFollower;
import org.vexor.node.finality.ChainLimits;
import org.vexor.node.finality.ChainListener;
import org.vexor.node.finality.FinalityRow;
import org.vexor.node.finality.FinalityTracker;
import org.vexor.node.finality.RankSource;
import org.vexor.node.metrics.NodeMetrics;
import org.vexor.node.route.WayOut;
import org.vexor.node.run.AgentLoop;
import org.vexor.node.status.Components;
import org.vexor.node.votor.VotorRow;
import org.vexor.node.votor.VotorWatch;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortException;
import org.vexor.quic.PortLoops;
import org.vexor.solana.bls.BlsLibrary;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.RankMapJson;
import org.vexor.solana.crypto.Keypair;
import org.vexor.votor.VotorNode;
import org.vexor.votor.VotorSetup;
import picocli.CommandLine.Option;

/// How a node learns which blocks are final.
final class FinalityOptions {
  @Option(
      names = "--rank-map",
      paramLabel = "FILE",
      description =
          "who votes in this epoch: JSON as RPC getRankMap gives it; certificates are verified against"
              + " it (default: what --rpc says)")
  private @Nullable Path rankMap;

  @Option(
      names = "--votor-bind",
      paramLabel = "ADDR:PORT",
      description =
          "also listen for votes and certificates here, under the identity that gossip has; a"
              + " validator sends them to nodes without stake only when its operator names them")
  private @Nullable String votorBind;

  /// What tells of finality; the parts of it end with it.
  ///
  /// @param votor when it listens for votes
  record Running(
      FinalityTracker watch,
      RankSource ranks,
      Optional<VotorNode> votor,
      Optional<VotorWatch> voters,
      AutoCloseable agent)
      implements AutoCloseable {
    /// Adds its rows.
    void show(Components components, LongSupplier head) {
      components.add(new FinalityRow(watch.figures(), ranks, head));
      if (votor.isPresent() && voters.isPresent()) {
        components.add(
            new VotorRow(
                votor.get(),
                voters.get(),
                () -> ranks.apply(Math.max(0, watch.figures().newestSlot()))));
      }
    }

    /// Adds its metrics.
    void show(NodeMetrics metrics) {
      metrics.add(watch.figures());
    }

    /// Where it is bound at each moment, for gossip to tell.
    Map<SocketKey, Supplier<Endpoint>> sockets() {
      Map<SocketKey, Supplier<Endpoint>> sockets = new EnumMap<>(SocketKey.class);
      votor.ifPresent(
          node ->
              sockets.put(SocketKey.ALPENGLOW, () -> Endpoint.of(node.server().localAddress())));
      return sockets;
    }

    @Override
    public void close() {
      try {
        agent.close();
      } catch (Exception e) {
        throw new IllegalStateException("finality does not end", e);
      }
    }
  }

  /// Starts to follow finality.
  ///
  /// @param way by which votes arrive
  /// @param identity by which gossip knows the node; empty when it does not join
  /// @param told of each final block
  Running start(
      Optional<EpochFollower> follower,
      WayOut way,
      int shredVersion,
      Optional<Keypair> identity,
      ChainLimits limits,
      long resumeAfter,
      List<ChainListener> told)
      throws UserException {
    Optional<String> fault = BlsLibrary.fault();
    if (fault.isPresent() && (rankMap != null || votorBind != null)) {
      throw new UserException(
          "--rank-map and --votor-bind need signatures that this machine cannot verify: "
              + fault.get());
    }
    RankSource ranks = RankSource.of(ranksGiven(), follower);
    var watch =
        new FinalityTracker(ranks, shredVersion, limits, resumeAfter, System::nanoTime, told);
    Keypair own = identity.orElseGet(Keypair::generate);
    VotorSetup setup =
        VotorSetup.listener(own.publicKey(), shredVersion, ranks, VotorSetup.NOTHING_KNOWN);
    if (votorBind == null) {
      var agent = new AgentLoop(watch, watch::await);
      return new Running(watch, ranks, Optional.empty(), Optional.empty(), agent);
    }
    if (identity.isEmpty()) {
      throw new UserException(
          "--votor-bind needs --entrypoint HOST:PORT: others learn by gossip where we listen");
    }
    var voters = new VotorWatch(watch);
    Endpoint bind = GossipNodeOptions.endpoint("--votor-bind", votorBind);
    try {
      PortLoops loops =
          PortLoops.start("votor-quic", 1, () -> way.engine("votor", EngineOptions.DEFAULT));
      VotorNode node = VotorNode.start(loops, bind.toSocketAddress(), own, setup, voters);
      watch.onVerified(
          finality ->
              node.submit(
                  votor ->
                      finality
                          .proof()
                          .forEach(each -> votor.certificate(each, System.nanoTime()))));
      var agent = new AgentLoop(watch, watch::await);
      return new Running(
          watch,
          ranks,
          Optional.of(node),
          Optional.of(voters),
          () -> {
            node.close();
            loops.close();
            agent.close();
          });
    } catch (PortException | IllegalStateException e) {
      throw new UserException("--votor-bind " + votorBind + ": " + e.getMessage(), e);
    }
  }

  private Optional<RankMap> ranksGiven() throws UserException {
    if (rankMap == null) {
      return Optional.empty();
    }
    try {
      return Optional.of(RankMapJson.read(rankMap));
    } catch (IOException | IllegalArgumentException e) {
      throw new UserException("--rank-map " + rankMap + ": " + e.getMessage(), e);
    }
  }
}
