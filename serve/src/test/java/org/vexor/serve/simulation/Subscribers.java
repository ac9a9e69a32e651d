package org.vexor.serve.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.vexor.serve.simulation.FaultSchedule.Kind;

/// The gRPC and server-sent events clients of one node. This class injects the faults that affect
/// them: disconnects, stalls and changed requests.
final class Subscribers {
  private final NodeObserver node;
  private final FaultSchedule faults;
  private final SplittableRandom random;
  private final List<SimulatedClient> clients = new ArrayList<>();
  private final GrpcSubscriber changing;

  /// Replays the whole ledger at random times, and once more after the last fault.
  private final GrpcSubscriber replaying;

  private long lastSlot;

  /// Creates the clients, all disconnected.
  ///
  /// @param kinds the gRPC subscriptions; those that need a ledger are left out if the node has
  ///   none
  Subscribers(
      NodeObserver node,
      Set<GrpcSubscriber.Kind> kinds,
      FaultSchedule faults,
      SplittableRandom random) {
    this.node = node;
    this.faults = faults;
    this.random = random;
    changing = new GrpcSubscriber(GrpcSubscriber.Kind.CHANGING, node);
    replaying = new GrpcSubscriber(GrpcSubscriber.Kind.INDEXER, node);
    for (GrpcSubscriber.Kind kind : kinds) {
      if (node.hasLedger() || !kind.needsLedger) {
        clients.add(
            switch (kind) {
              case CHANGING -> changing;
              case INDEXER -> replaying;
              default -> new GrpcSubscriber(kind, node);
            });
      }
    }
    clients.add(new SseReader(node));
  }

  void disconnect() {
    clients.forEach(SimulatedClient::disconnect);
  }

  /// Applies the current faults, reconnects clients, and lets them read.
  void step(StreamTransport transport) {
    long slot = node.clusterSlot();
    if (slot != lastSlot && slot <= faults.lastSlot() + 1) {
      if (slot > faults.lastSlot() || random.nextInt(30) == 0) {
        replaying.rewind();
      }
    }
    lastSlot = slot;
    if (random.nextInt(60) == 0) {
      changing.changeRequest(random.nextBoolean(), random.nextBoolean());
    }
    boolean mayDisconnect = faults.isActive(Kind.DISCONNECTS, slot);
    boolean isStalled = faults.isActive(Kind.STALLED_CLIENTS, slot);
    boolean isSlow = faults.isActive(Kind.SLOW_CLIENTS, slot);
    for (SimulatedClient client : clients) {
      if (mayDisconnect && random.nextInt(40) == 0) {
        client.disconnect();
      } else if (!client.isConnected() && random.nextInt(4) == 0) {
        client.connect(transport);
      }
      client.step(isStalled || (isSlow && random.nextInt(30) > 0));
    }
  }

  /// Describes the first client that has not caught up to `slot`.
  Optional<String> backlog(long slot) {
    return clients.stream().flatMap(client -> client.backlog(slot).stream()).findFirst();
  }
}
