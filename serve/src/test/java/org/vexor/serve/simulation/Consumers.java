package org.vexor.serve.simulation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.vexor.runtime.Service;
import org.vexor.serve.stream.SimulatedStreams;
import org.vexor.turbine.store.ChainEntry;

/// The simulated consumers of the node's gRPC, server-sent events and NATS streams. This class also
/// injects the faults that affect them, such as disconnects, stalls and NATS outages.
final class Consumers {
  private final ScriptedChain chain;
  private final FaultSchedule faults;
  private final SplittableRandom random;
  private final ReceivedData natsConsumer;
  private final ReceivedData releasedNatsConsumer;
  private final SimulatedBroker broker = new SimulatedBroker(() -> 0);
  private final SimulatedBroker.Connection connection = broker.connection();
  private final List<SimulatedClient> clients = new ArrayList<>();
  private SimulatedStreams streams = new SimulatedStreams(connection);
  private long lastSlot;

  /// Creates the consumers, all disconnected.
  ///
  /// @param checkUnavoidable fails the test for a gap that the node could have avoided
  Consumers(
      ScriptedChain chain,
      FaultSchedule faults,
      SplittableRandom random,
      Consumer<ChainEntry.Gap> checkUnavoidable) {
    this.chain = chain;
    this.faults = faults;
    this.random = random;
    natsConsumer = new ReceivedData("NATS", chain, false, checkUnavoidable);
    releasedNatsConsumer = new ReceivedData("NATS by statuses", chain, false, checkUnavoidable);
    for (GrpcSubscriber.Kind kind : GrpcSubscriber.Kind.values()) {
      clients.add(new GrpcSubscriber(kind, chain, checkUnavoidable));
    }
    clients.add(new SseReader(chain, checkUnavoidable));
  }

  /// Disconnects all consumers, and returns a new stream service for the node that starts next.
  Service restart() {
    clients.forEach(SimulatedClient::disconnect);
    connection.disconnect();
    streams = new SimulatedStreams(connection);
    return streams;
  }

  /// Runs one simulation step: applies the faults of `slot`, and then runs the clients and the
  /// node's streams, unless the stream thread is stalled.
  void step(long slot, long nowNs) throws IOException, InterruptedException {
    boolean isNewSlot = slot != lastSlot;
    lastSlot = slot;
    connection.setDown(faults.isActive(FaultSchedule.Kind.NATS_OUTAGE, slot));
    if (isNewSlot && faults.isActive(FaultSchedule.Kind.NATS_ROLLBACK, slot)) {
      broker.rollBack(random.nextInt(100));
    }
    ScriptedChain.Block losingBlock = chain.losingBlocks.get(slot);
    if (isNewSlot && losingBlock != null && faults.isActive(FaultSchedule.Kind.NATS_RIVAL, slot)) {
      broker.publishFromOtherNode(losingBlock);
    }
    if (faults.isActive(FaultSchedule.Kind.STREAM_THREAD_STALL, slot)) {
      return;
    }
    for (SimulatedClient client : clients) {
      if (faults.isActive(FaultSchedule.Kind.DISCONNECTS, slot) && random.nextInt(40) == 0) {
        client.disconnect();
      } else if (!client.isConnected() && random.nextInt(4) == 0) {
        client.connect(streams, slot);
      }
      client.step(
          faults.isActive(FaultSchedule.Kind.STALLED_CLIENTS, slot)
              || (faults.isActive(FaultSchedule.Kind.SLOW_CLIENTS, slot)
                  && random.nextInt(30) > 0));
    }
    streams.step(nowNs);
  }

  /// Asserts that every consumer has received each block before `slot` that its subscription
  /// covers, except for blocks that were reported as a gap.
  void checkCaughtUp(long slot) throws IOException {
    clients.forEach(client -> client.checkCaughtUp(slot));
    broker.consume(natsConsumer);
    natsConsumer.checkNoUnreportedGapBefore(slot);
    broker.consumeAsReleased(releasedNatsConsumer);
    releasedNatsConsumer.checkNoUnreportedGapBefore(slot);
  }
}
