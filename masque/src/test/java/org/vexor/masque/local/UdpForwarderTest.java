package org.vexor.masque.local;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.UdpRelay;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RecordedTunnel;
import org.vexor.masque.uri.UdpTarget;

/// Tests [UdpForwarder], a local UDP port that forwards to one target, with a tunnel for each
/// source address.
final class UdpForwarderTest {
  private final Queue<TunnelState> states = new ConcurrentLinkedQueue<>();

  private UdpForwarder front(ListenerLab lab, UdpTarget target, ListenerLimits limits) {
    return lab.masqueLab.register(
        UdpForwarder.start(
            lab.portLoops.transport(),
            lab.client,
            target,
            MasqueLab.anyPort(),
            limits,
            (_, state) -> states.add(state)),
        UdpForwarder::close);
  }

  private static UdpTarget target(ListenerLab lab) {
    return UdpTarget.of("127.0.0.1:" + lab.echo.getLocalPort());
  }

  @ParameterizedTest
  @EnumSource
  void routesRepliesToEachSource(HttpVersion version) throws Exception {
    try (var lab = new ListenerLab(options -> options.withVersions(version))) {
      UdpForwarder front = front(lab, target(lab), ListenerLimits.DEFAULT);
      DatagramSocket[] applications = {lab.newSocket(), lab.newSocket(), lab.newSocket()};
      for (int length : new int[] {0, 1, 64, 1_200}) {
        for (DatagramSocket application : applications) {
          byte[] payload = RecordedTunnel.bytes(length);
          assertArrayEquals(payload, ListenerLab.exchange(application, front.address(), payload));
        }
      }
      assertEquals(3, front.counters().tunnels());
      assertEquals(12, front.counters().payloadsOut());
      assertEquals(12, front.counters().payloadsIn());
    }
  }

  @Test
  void aFullTableEvictsTheLeastRecentlyUsedTunnel() throws Exception {
    try (var lab = new ListenerLab()) {
      UdpForwarder front = front(lab, target(lab), ListenerLimits.DEFAULT.withTunnels(2));
      DatagramSocket activeSocket = lab.newSocket();
      for (int i = 0; i < 10; i++) {
        assertEquals(3, ListenerLab.exchange(activeSocket, front.address(), new byte[3]).length);
        assertEquals(4, ListenerLab.exchange(lab.newSocket(), front.address(), new byte[4]).length);
      }
      assertEquals(
          11L,
          front.counters().metrics().values().get("tunnels_opened"),
          "one for the steady flow");
      assertEquals(9L, front.counters().metrics().values().get("tunnels_evicted"));
      MasqueLab.await(
          "evicted tunnels to close", () -> lab.proxy.admission().quotas().tunnels() == 2);
    }
  }

  @Test
  void queuesNewFlowsWhileAllTunnelsAreOpeningAndDropsTheExcess() throws Exception {
    var relay = new AtomicReference<UdpRelay>();
    try (var lab =
        new ListenerLab(
            options -> options.withVersions(HttpVersion.HTTP_3),
            (resources, port) -> {
              relay.set(resources.register(UdpRelay.start(0, port), UdpRelay::close));
              Objects.requireNonNull(relay.get()).outage(true);
              return Objects.requireNonNull(relay.get()).port();
            })) {
      UdpForwarder front = front(lab, target(lab), ListenerLimits.DEFAULT.withTunnels(2));
      // Two flows get a tunnel, eight wait in the queue, and three are dropped.
      var senders = new ArrayList<DatagramSocket>();
      for (int i = 0; i < 13; i++) {
        senders.add(lab.newSocket());
      }
      for (DatagramSocket sender : senders) {
        sender.send(new DatagramPacket(new byte[3], 3, front.address()));
      }
      MasqueLab.await("the drops", () -> front.counters().droppedAtTunnelLimit() >= 3);
      // After a shorter outage the path would count as fast, and queued flows would expire early.
      Thread.sleep(Duration.ofNanos(2 * TunnelTable.SLOW_OPENING_NS));
      Objects.requireNonNull(relay.get()).outage(false);
      for (DatagramSocket sender : senders.subList(0, 10)) {
        assertEquals(3, ListenerLab.receive(sender).length);
      }
      assertEquals(3, front.counters().droppedAtTunnelLimit());
      assertEquals(4, ListenerLab.exchange(lab.newSocket(), front.address(), new byte[4]).length);
    }
  }

  @Test
  void closesAnIdleTunnelAndReopensItOnDemand() throws Exception {
    try (var lab = new ListenerLab()) {
      UdpForwarder front =
          front(lab, target(lab), new ListenerLimits(1_024, 1_024, Duration.ofSeconds(1)));
      DatagramSocket application = lab.newSocket();
      assertEquals(3, ListenerLab.exchange(application, front.address(), new byte[3]).length);
      MasqueLab.await("the end", () -> front.counters().tunnels() == 0);
      MasqueLab.await("the proxy to see it", () -> lab.proxy.admission().quotas().tunnels() == 0);
      assertEquals(4, ListenerLab.exchange(application, front.address(), new byte[4]).length);
      assertEquals(2L, front.counters().metrics().values().get("tunnels_opened"), "opened again");
    }
  }

  @Test
  void reportsOversizedDatagrams() throws Exception {
    record Dropped(int bytes, int largest) {}
    var dropped = new ConcurrentLinkedQueue<Dropped>();
    var listener =
        new TunnelObserver() {
          @Override
          public void state(UdpTarget target, TunnelState state) {}

          @Override
          public void tooLarge(UdpTarget target, int bytes, int largestBytes) {
            dropped.add(new Dropped(bytes, largestBytes));
          }
        };
    try (var lab = new ListenerLab(options -> options.withVersions(HttpVersion.HTTP_3))) {
      UdpForwarder front =
          lab.masqueLab.register(
              UdpForwarder.start(
                  lab.portLoops.transport(),
                  lab.client,
                  target(lab),
                  MasqueLab.anyPort(),
                  ListenerLimits.DEFAULT,
                  listener),
              UdpForwarder::close);
      DatagramSocket application = lab.newSocket();
      assertEquals(3, ListenerLab.exchange(application, front.address(), new byte[3]).length);
      application.send(new DatagramPacket(new byte[2_000], 2_000, front.address()));
      MasqueLab.await("the drop report", () -> !dropped.isEmpty());
      Dropped first = dropped.remove();
      assertEquals(2_000, first.bytes());
      assertEquals(1L, front.counters().metrics().values().get("dropped_too_large"));
      // Path MTU discovery may have raised the limit since the drop was reported.
      assertTrue(first.largest() >= 1_000 && first.largest() <= lab.client.maxPayloadBytes());
      byte[] largest = RecordedTunnel.bytes(first.largest());
      assertArrayEquals(largest, ListenerLab.exchange(application, front.address(), largest));
    }
  }

  @Test
  void reportsARefusedTarget() throws Exception {
    try (var lab = new ListenerLab()) {
      UdpForwarder front = front(lab, UdpTarget.of("10.0.0.1:53"), ListenerLimits.DEFAULT);
      lab.newSocket().send(new DatagramPacket(new byte[1], 1, front.address()));
      MasqueLab.await(
          "the refusal",
          () -> states.stream().anyMatch(state -> state instanceof TunnelState.Refused));
      assertTrue(states.toString().contains("prohibited"), states.toString());
    }
  }

  @Test
  void reportsAPortInUse() throws Exception {
    try (var lab = new ListenerLab()) {
      var addressInUse = (InetSocketAddress) lab.echo.getLocalSocketAddress();
      var bindError =
          assertThrows(
              IllegalStateException.class,
              () ->
                  UdpForwarder.start(
                      lab.portLoops.transport(),
                      lab.client,
                      target(lab),
                      addressInUse,
                      ListenerLimits.DEFAULT,
                      TunnelObserver.NONE));
      assertTrue(bindError.toString().contains("cannot bind"), bindError::toString);
    }
  }
}
