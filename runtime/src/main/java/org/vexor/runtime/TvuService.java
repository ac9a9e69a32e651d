package org.vexor.runtime;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.runtime.status.BackendRows;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.ReceiveHealth;
import org.vexor.runtime.status.TvuRow;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.runtime.tvu.TvuWatch;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.SignatureVerifier;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.source.ShredSources;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.turbine.verify.SlotLeaders;

/// Receives and verifies shreds, and assembles blocks.
final class TvuService extends ReportingService {
  private Supplier<Optional<String>> obstacle = Optional::empty;

  @Override
  public void start(NodeContext node) throws ConfigException {
    NodeConfig config = node.config;
    TvuReceiver receiver = open(node);
    node.receiver = receiver;
    List<Agent> stages = receiver.stages();
    for (int i = stages.size() - 1;
        i >= 0;
        i--) { // so that they stop in the order in which packets pass
      IdleStrategy idle =
          i == 0 ? config.idle.forEngine(receiver.engine()) : config.idle.forQueue();
      node.supervisor()
          .add(
              new Worker(
                  stages.get(i), idle::idle, receiver.engine()::wakeup, Worker.Policy.CRITICAL));
    }
    node.advertise(SocketKey.TVU, receiver.port()::localEndpoint);

    var watch =
        new TvuWatch(
            receiver,
            node.environment()::nanoTime,
            node.log(),
            report -> config.listeners.forEach(listener -> listener.backend(report)));
    node.watch = watch;
    watch.announce();
    if (node.leaders().isEmpty()) {
      node.log()
          .warn(
              "leader signatures are NOT checked: give --leader, --leader-schedule or --rpc to check them");
    }
    node.supervisor().everySecond(watch::tick);
    rows.add(new BackendRows(watch::status));
    rows.add(new TvuRow(receiver, watch::status, watch.hearing()::trouble));
    obstacle =
        () ->
            watch
                .hearing()
                .trouble()
                .map(ReceiveHealth.Trouble::why)
                .or(
                    () ->
                        receiver.finishedBlocks() == 0
                            ? Optional.of("no block is complete yet")
                            : Optional.empty());
  }

  private static TvuReceiver open(NodeContext node) throws ConfigException {
    NodeConfig config = node.config;
    Subscriptions outputs = node.subscribe();
    SignatureVerifier verifier = node.environment().verifier();
    var checks =
        new BlockChecks(
            config.digests,
            config.checkPoh ? Long.MAX_VALUE : 0,
            Optional.empty(),
            outputs.visitor,
            config.checkTransactions ? Optional.of(verifier) : Optional.empty());
    var sources = new ShredSources(outputs.sources, outputs.forward, outputs.retransmit);
    PacketEngine engine =
        node.environment()
            .tvuEngine(config.tvu.withEngine(TvuReceiver.engineOptions(config.threading)));
    try {
      return new TvuReceiver(
          new TvuReceiver.Wiring(
              engine,
              PortOptions.bind(node.bindAddress()).withSenders(config.tvuSenders),
              node.shredVersion(),
              node.leaders().orElse(SlotLeaders.always(Pubkey.ZERO)),
              node.leaders().isPresent() ? verifier : (_, _, _, _, _, _, _) -> true,
              AssemblerOptions.live(checks),
              node.environment()::nanoTime,
              outputs.blocksThen(node.finality()),
              outputs.shreds.and(sources.rebuilt()),
              outputs.shreds,
              node.repair,
              outputs.retransmit,
              sources),
          config.threading);
    } catch (PortException e) {
      engine.close();
      throw e;
    }
  }

  @Override
  public Optional<String> obstacle() {
    return obstacle.get();
  }
}
