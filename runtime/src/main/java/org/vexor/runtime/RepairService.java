package org.vexor.runtime;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.vexor.base.Metrics;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.runtime.cluster.Membership;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.Row;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.turbine.repair.RepairClient;
import org.vexor.turbine.repair.RepairQueues;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.turbine.verify.SlotLeaders;

/// Requests the shreds that turbine did not deliver from gossip peers.
final class RepairService extends ReportingService {
  /// Two slots for the delay of shreds and requests, and two leader windows that may be skipped.
  private static final int LEADER_LOOKAHEAD_SLOTS = 2 + 2 * Epochs.LEADER_WINDOW_SLOTS;

  private static final String STALL_ADVICE =
      "these slots become a gap after --repair-timeout; fetch their blocks from an RPC node if you need them";

  private final RepairClient client;

  RepairService(
      NodeContext node, RepairQueues repairQueues, TvuReceiver receiver, Membership gossip)
      throws ConfigException {
    NodeEnvironment host = node.environment();
    PacketEngine engine = host.engine("repair", EngineOptions.ETHERNET);
    try {
      client =
          node.openDynamicPort(
              "repair",
              port ->
                  new RepairClient(
                      new RepairClient.Wiring(
                          engine,
                          PortOptions.bind(receiver.port().localEndpoint().withPort(port)),
                          new Ed25519Signer(node.identity()),
                          host.verifier(),
                          repairQueues,
                          gossip::repairPeers,
                          host::nanoTime,
                          host::currentTimeMillis,
                          new SplittableRandom(host.random().nextLong()),
                          List::of)));
      node.leaders()
          .ifPresent(
              schedule ->
                  client.avoidLeaders(
                      urgentSlot -> leaders(schedule, receiver.newestSlot(), urgentSlot)));
      node.supervisor().add(Worker.onEngine(client, engine, client::idleNs));
      rows.add(() -> List.of(row(client)));
    } catch (PortException e) {
      engine.close();
      throw new ConfigException("cannot open the repair port: " + e.getMessage(), e);
    }
  }

  RepairClient client() {
    return client;
  }

  /// Returns the nodes that may be the leader when a request sent now arrives.
  ///
  /// @param head the receiver's current slot, which does not advance while a leader is absent
  /// @param urgentSlot the highest slot in urgent repair. After an outage it is the cluster's slot,
  ///   until the head has followed
  static Set<Pubkey> leaders(SlotLeaders schedule, long head, long urgentSlot) {
    Set<Pubkey> leaders = leadersFrom(schedule, head);
    if (urgentSlot > head) {
      leaders.addAll(leadersFrom(schedule, urgentSlot));
    }
    return leaders;
  }

  private static Set<Pubkey> leadersFrom(SlotLeaders schedule, long slot) {
    Set<Pubkey> leaders = new HashSet<>();
    byte[] key = new byte[Pubkey.LENGTH];
    for (int ahead = 0; slot >= 0 && ahead <= LEADER_LOOKAHEAD_SLOTS; ahead++) {
      if (schedule.leader(slot + ahead, key)) {
        leaders.add(Pubkey.of(key));
      }
    }
    return leaders;
  }

  private static ComponentStatus row(RepairClient client) {
    var metrics = new Metrics();
    metrics.counter("asked", "Repair requests sent", client.requestsSent());
    metrics.counter("answered", "Shreds received in responses", client.shredsReceived());
    metrics.gauge("peers", "Peers that serve repair", client.peers());
    metrics.gauge("responsive_peers", "Peers that respond", client.responsivePeers());
    metrics.counter("timeouts", "Requests without a response in time", client.timeouts());
    metrics.counter(
        "dropped",
        "Packets that could not be sent, matched no request or found a full queue",
        client.dropped());
    int responsive = client.responsivePeers();
    String action = responsive > 0 ? STALL_ADVICE : Problem.CHECKLIST;
    String responders = "%d active peers respond".formatted(responsive);
    // During a stall, the number of responsive peers may be out of date.
    Optional<Problem> stall =
        client
            .stallReason()
            .map(
                reason ->
                    new Problem(
                        responsive > 0 ? Problem.Kind.BAD_SHREDS : Problem.Kind.NO_RESPONSE,
                        reason,
                        action));
    return Row.named("repair")
        .reason("%,d peers serve repair".formatted(client.peers()))
        .measured(
            "%,d requests, %,d shreds received"
                .formatted(client.requestsSent(), client.shredsReceived()),
            metrics)
        .problem("; ", stall)
        .problem(
            ", ",
            Optional.of(new Problem(Problem.Kind.NO_RESPONSE, responders, action))
                .filter(_ -> responsive == 0))
        .reason(stall.isEmpty() && responsive > 0 ? ", " + responders : "")
        .build();
  }
}
