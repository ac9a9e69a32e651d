package org.vexor.packet.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;

/// Tests the simulated network. `withDelay` takes a minimum delay and a maximum jitter, both in
/// nanoseconds, and the first argument of `MemoryNetwork` is a random seed.
final class MemoryNetworkTest {
  private static final int DATAGRAM_COUNT = 2000;

  /// The result of a simulation.
  ///
  /// @param arrivalOrder the sequence numbers of the datagrams, in order of arrival
  /// @param lost the number of datagrams that the network dropped deliberately
  /// @param queueFullDrops the number dropped because the receive queue was full
  /// @param duplicates the number of datagrams that were duplicated
  private record Run(List<Integer> arrivalOrder, long lost, long queueFullDrops, long duplicates) {}

  @Test
  void isDeterministicForSeed() {
    Impairment lossy = Impairment.NONE.withLoss(0.2).withDuplication(0.1).withDelay(1000, 50_000);
    assertEquals(simulate(3, lossy), simulate(3, lossy));
    assertNotEquals(simulate(3, lossy), simulate(4, lossy));
  }

  @Test
  void countersReconcileUnderLossDuplicationAndReordering() {
    Run run =
        simulate(5, Impairment.NONE.withLoss(0.3).withDuplication(0.1).withDelay(1000, 50_000));
    assertEquals(
        DATAGRAM_COUNT + run.duplicates(),
        run.arrivalOrder().size() + run.lost() + run.queueFullDrops());
    assertTrue(
        run.lost() > DATAGRAM_COUNT / 5 && run.lost() < DATAGRAM_COUNT / 2,
        () -> "lost " + run.lost());
    assertTrue(run.duplicates() > 0);
    assertNotEquals(run.arrivalOrder().stream().sorted().toList(), run.arrivalOrder());
  }

  @Test
  void countsDropsWhenQueueIsFull() {
    Run run = simulate(5, Impairment.NONE.withDelay(1_000_000_000, 0).withQueue(10));
    assertEquals(10, run.arrivalOrder().size());
    assertEquals(DATAGRAM_COUNT - 10, run.queueFullDrops());
  }

  @Test
  void deliversOnlyAfterDelay() {
    long[] nowNs = {0};
    var network = new MemoryNetwork(1, () -> nowNs[0]);
    network.impair(Impairment.NONE.withDelay(500, 0));
    try (var senderEngine = network.engine(EngineOptions.DEFAULT);
        var receiverEngine = network.engine(EngineOptions.DEFAULT)) {
      PacketPort sender =
          senderEngine.open(PortOptions.bind(Endpoint.parse("10.0.0.1:1")), (_, _) -> {});
      PacketPort receiver =
          receiverEngine.open(PortOptions.bind(Endpoint.parse("10.0.0.2:1")), (_, _) -> {});
      sender.send(MemorySegment.ofArray(new byte[1]), 0, 1, receiver.localEndpoint());
      sender.flush();
      nowNs[0] = 499;
      assertEquals(0, receiverEngine.doWork());
      nowNs[0] = 500;
      assertEquals(1, receiverEngine.doWork());
    }
  }

  @Test
  void connectedPortReceivesOnlyFromItsPeer() {
    try (var engine = new MemoryNetwork(1).engine(EngineOptions.DEFAULT)) {
      var sourcePorts = new ArrayList<Integer>();
      PacketPort peer = engine.open(PortOptions.bind(Endpoint.parse("10.0.0.1:1")), (_, _) -> {});
      PacketPort other = engine.open(PortOptions.bind(Endpoint.parse("10.0.0.1:2")), (_, _) -> {});
      PacketPort receiver =
          engine.open(
              PortOptions.bind(Endpoint.parse("10.0.0.2:1")),
              (_, datagram) -> sourcePorts.add(datagram.sourcePort()));
      assertTrue(receiver.connect(peer.localEndpoint()));
      sendOneByte(other, receiver);
      sendOneByte(peer, receiver);
      engine.doWork();
      assertEquals(List.of(1), sourcePorts);
      assertEquals(1, other.counters().dropped(DropReason.NO_RECEIVER));

      receiver.disconnect();
      sendOneByte(other, receiver);
      engine.doWork();
      assertEquals(List.of(1, 2), sourcePorts);
    }
  }

  private static void sendOneByte(PacketPort from, PacketPort to) {
    from.send(MemorySegment.ofArray(new byte[1]), 0, 1, to.localEndpoint());
    from.flush();
  }

  /// Sends [#DATAGRAM_COUNT] numbered datagrams, one per simulated microsecond, and then delivers
  /// those that are still in flight.
  private static Run simulate(long seed, Impairment impairment) {
    long[] nowNs = {0};
    var arrivalOrder = new ArrayList<Integer>();
    var network = new MemoryNetwork(seed, () -> nowNs[0]);
    network.impair(impairment);
    try (var senderEngine = network.engine(EngineOptions.DEFAULT);
        var receiverEngine = network.engine(EngineOptions.DEFAULT)) {
      PacketPort sender =
          senderEngine.open(PortOptions.bind(Endpoint.parse("10.0.0.1:1")), (_, _) -> {});
      PacketPort receiver =
          receiverEngine.open(
              PortOptions.bind(Endpoint.parse("10.0.0.2:1")),
              (_, datagram) ->
                  arrivalOrder.add(
                      datagram.segment().get(ValueLayout.JAVA_INT_UNALIGNED, datagram.offset())));
      for (int i = 0; i < DATAGRAM_COUNT; i++) {
        assertTrue(
            sender.send(MemorySegment.ofArray(new int[] {i}), 0, 4, receiver.localEndpoint()));
        senderEngine.doWork();
        nowNs[0] += 1000;
        receiverEngine.doWork();
      }
      nowNs[0] += 10_000_000_000L;
      while (receiverEngine.doWork() > 0) {
        nowNs[0]++;
      }
      return new Run(
          arrivalOrder,
          sender.counters().dropped(DropReason.INJECTED_LOSS),
          sender.counters().dropped(DropReason.RECEIVE_BUFFER_FULL),
          network.duplicates());
    }
  }
}
