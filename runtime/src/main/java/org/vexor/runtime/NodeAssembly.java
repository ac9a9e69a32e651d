package org.vexor.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.runtime.cluster.Membership;
import org.vexor.runtime.finality.ChainListener;
import org.vexor.runtime.finality.FinalityTracker;
import org.vexor.runtime.ledger.Ledger;
import org.vexor.runtime.status.ConfigException;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.repair.RepairClient;
import org.vexor.turbine.repair.RepairQueues;
import org.vexor.turbine.retransmit.RetransmitQueue;
import org.vexor.turbine.tvu.TvuReceiver;

/// Builds the parts of a node in dependency order, and connects them. Nothing runs until the
/// supervisor starts.
///
/// ```
/// TVU ─┬─ verified shreds ─▶ added services (streams), ledger
///      ├─ turbine shreds ──▶ added services, retransmit
///      ├─ public shreds ───▶ forward
///      └─ blocks ─▶ added services ─▶ finalized chain ─▶ listeners, ledger, added services
/// ```
final class NodeAssembly {
  private final NodeContext node;
  private final NodeConfig config;
  private final Subscriptions subscriptions;
  private final ShredSenders senders = new ShredSenders();
  private final Optional<RepairQueues> repairQueues;
  private final Optional<RetransmitQueue> retransmitQueue;
  private final Optional<RetransmitQueue> forwardQueue;

  /// The sender, the configuration's services, and then the warm-up.
  private final List<Service> added;

  NodeAssembly(NodeContext node) {
    this.node = node;
    config = node.config;
    subscriptions = node.subscriptions();
    repairQueues = config.isRepairEnabled() ? Optional.of(new RepairQueues()) : Optional.empty();
    retransmitQueue = config.retransmit.map(_ -> new RetransmitQueue());
    forwardQueue = config.forward.isEmpty() ? Optional.empty() : Optional.of(new RetransmitQueue());
    added = new ArrayList<>(config.services);
    node.sender.ifPresent(added::addFirst);
  }

  /// Opens all parts. If that fails, the caller closes the supervisor and the context's services.
  void assemble(boolean hasThreads) throws ConfigException, InterruptedException {
    // Last, so that the other services have registered their warm-ups when it starts.
    if (hasThreads) {
      config.warmUp.ifPresent(delay -> added.add(new WarmUpService(node, delay)));
    }
    node.services.add(node.cluster);
    node.services.addAll(added);
    node.cluster.connect(node);

    Optional<Ledger> ledger = LedgerService.open(node);
    node.setLedger(ledger);
    ledger.ifPresent(opened -> subscriptions.backPressure(opened::isCongested));
    repairQueues.ifPresent(
        repairQueues -> repairQueues.pauseBacklogWhile(subscriptions::isCongested));
    config.listeners.forEach(subscriptions::decodedBlocks);
    for (Service service : added) {
      service.prepare(node);
    }

    ChainListener chainListener = chainListener(ledger);
    FinalityTracker finality = FinalityService.openTracker(node, ledger, chainListener);
    var tvu = new TvuService(node, shredSinks(ledger), finality, repairQueues, senders);
    TvuReceiver receiver = tvu.receiver();
    node.services.addFirst(tvu);
    register(new FinalityService(node, finality, chainListener, tvu, ledger));
    ledger.ifPresent(opened -> register(new LedgerService(node, opened, receiver, repairQueues)));
    if (config.votor.isPresent()) {
      register(new VotorService(node, config.votor.get(), finality, receiver));
    }
    if (config.servesRepair()) {
      register(new ServeRepairService(node, ledger.orElseThrow().content(), receiver));
    }

    // Gossip advertises the ports that were opened above, and finds the peers of the parts below.
    Optional<Membership> gossip =
        config.joinsGossip()
            ? Optional.of(register(new MembershipService(node, tvu)).membership())
            : Optional.empty();
    node.cluster.watch(node, receiver, finality, gossip);
    Optional<RepairClient> repairClient =
        repairQueues.isPresent()
            ? Optional.of(
                register(
                        new RepairService(node, repairQueues.get(), receiver, gossip.orElseThrow()))
                    .client())
            : Optional.empty();
    if (retransmitQueue.isPresent()) {
      register(
          new RetransmitService(
              node, retransmitQueue.get(), senders, receiver, gossip.orElseThrow()));
    }
    if (forwardQueue.isPresent()) {
      register(new ForwardService(node, forwardQueue.get(), senders, receiver));
    }

    node.setParts(new NodeContext.Parts(receiver, tvu.watch(), finality, gossip, repairClient));
    for (Service service : added) {
      service.start(node);
    }
  }

  /// Adds a part to the node's services, before the added ones. Their order is that of the status
  /// rows and of the reasons for not being ready.
  private <T extends Service> T register(T part) {
    node.services.add(node.services.size() - added.size(), part);
    return part;
  }

  private TvuService.Sinks shredSinks(Optional<Ledger> ledger) {
    ShredSink toLedger = ledger.map(Ledger::sink).orElse(ShredSink.NONE);
    ShredSink toRetransmit = retransmitQueue.map(senders::sink).orElse(ShredSink.NONE);
    ShredSink toForward = forwardQueue.map(senders::sink).orElse(ShredSink.NONE);
    return new TvuService.Sinks(
        subscriptions.shreds.and(toLedger), subscriptions.turbine.and(toRetransmit), toForward);
  }

  /// The listeners come before the ledger, so that a crash repeats an event instead of losing it.
  /// The added services come after it, because they read the chain from it.
  private ChainListener chainListener(Optional<Ledger> ledger) {
    List<ChainListener> listeners = new ArrayList<>(config.listeners);
    ledger.ifPresent(opened -> listeners.add(ChainListener.of(opened::finalized)));
    listeners.addAll(subscriptions.chain);
    return subscriptions.chainListener(listeners);
  }
}
