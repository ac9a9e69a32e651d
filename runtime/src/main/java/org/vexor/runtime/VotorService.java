package org.vexor.runtime;

import java.util.ArrayDeque;
import java.util.Optional;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;
import org.vexor.quic.PortLoops;
import org.vexor.runtime.finality.FinalityTracker;
import org.vexor.runtime.finality.RankSource;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.votor.VotorMonitor;
import org.vexor.runtime.votor.VotorRow;
import org.vexor.solana.bls.BlsLibrary;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.votor.VotorNode;
import org.vexor.votor.VotorSetup;

/// Receives votes and certificates directly from validators.
final class VotorService extends ReportingService {
  private final ArrayDeque<Runnable> cleanup = new ArrayDeque<>();

  VotorService(NodeContext node, Endpoint bind, FinalityTracker finality, TvuReceiver receiver)
      throws ConfigException {
    Optional<String> fault = BlsLibrary.fault();
    if (fault.isPresent()) {
      throw new ConfigException("--votor-bind: cannot load the BLS library: " + fault.get());
    }
    RankSource ranks = node.ranks();
    var voters = new VotorMonitor(finality);
    try {
      PacketEngine engine = node.environment().engine("votor", EngineOptions.ETHERNET);
      PortLoops loops = PortLoops.start("votor-quic", 1, () -> engine);
      cleanup.push(loops::close);
      VotorNode votor =
          VotorNode.start(
              loops,
              bind.toSocketAddress(),
              node.identity(),
              VotorSetup.listener(
                  node.identity().publicKey(), node.shredVersion(), ranks, VotorSetup.UNKNOWN_ROOT),
              voters);
      cleanup.push(votor::close);
      finality.onVerified(
          proved ->
              votor.submit(
                  agent ->
                      proved.proof().forEach(each -> agent.certificate(each, System.nanoTime()))));
      node.supervisor().watch("votor", task -> votor.submit(_ -> task.run()));
      node.advertise(SocketKey.ALPENGLOW, () -> Endpoint.of(votor.server().localAddress()));
      rows.add(new VotorRow(votor, voters, () -> ranks.apply(Math.max(0, receiver.newestSlot()))));
    } catch (PortException | IllegalStateException e) {
      close();
      throw new ConfigException("--votor-bind " + bind + ": " + e.getMessage(), e);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  @Override
  public void close() {
    cleanup.forEach(Runnable::run);
  }
}
