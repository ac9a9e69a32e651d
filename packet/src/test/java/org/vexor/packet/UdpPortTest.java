package org.vexor.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.base.host.Ipv6Support;
import org.vexor.packet.frame.OversizedDatagrams;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.Selection;
import org.vexor.testkit.Await;

/// A port on an application's threads.
final class UdpPortTest {
  private static UdpPort openEcho() {
    return UdpPort.open(
        "127.0.0.1:0",
        (port, datagram) ->
            port.send(datagram.segment(), datagram.offset(), datagram.length(), datagram.source()));
  }

  private static void assertEchoes(UdpPort udp, int count) throws IOException {
    try (var socket = new DatagramSocket()) {
      socket.setSoTimeout(60_000);
      socket.connect(udp.port().localEndpoint().toSocketAddress());
      for (int i = 0; i < count; i++) {
        socket.send(new DatagramPacket(new byte[] {(byte) i}, 1));
        var reply = new DatagramPacket(new byte[1], 1);
        socket.receive(reply);
        assertEquals((byte) i, reply.getData()[0]);
      }
    }
  }

  private static void closeAndRebind(UdpPort udp) throws IOException {
    Thread.currentThread().interrupt();
    udp.close();
    assertTrue(Thread.interrupted());
    new DatagramSocket(udp.port().localEndpoint().toSocketAddress()).close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "::1"})
  void theIpv6WildcardReceivesAndSendsBothFamilies(String host) throws IOException {
    assumeTrue(Ipv6Support.isAvailable(), "needs IPv6");
    List<Endpoint> senders = new ArrayList<>();
    Selection selection =
        Selection.automatic(Endpoint.parse("[::]:0")).withPreference(BackendPreference.UDP);
    try (var udp = UdpPort.open(selection, (_, datagram) -> senders.add(datagram.source()));
        var socket = new DatagramSocket()) {
      socket.setSoTimeout(60_000);
      socket.connect(new InetSocketAddress(host, udp.port().localEndpoint().port()));
      socket.send(new DatagramPacket(new byte[1], 1));
      Await.until(() -> udp.poll(0) == 0 && !senders.isEmpty());
      assertTrue(udp.send(new byte[] {7}, senders.getFirst()));
      int _ = udp.poll(0);
      var reply = new DatagramPacket(new byte[1], 1);
      socket.receive(reply);
      assertEquals(7, reply.getData()[0]);
      assertEquals(1, udp.counters().received());
      assertEquals(1, udp.counters().sent());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"AUTO", "UDP"})
  void aLoweredLimitLogsTheFirstOversizedDatagram(BackendPreference backend) throws IOException {
    List<String> messages = new ArrayList<>();
    Logger log = Logger.getLogger(OversizedDatagrams.class.getName());
    log.setLevel(Level.WARNING);
    log.setFilter(entry -> !messages.add(entry.getMessage()));
    Selection selection =
        Selection.automatic(Endpoint.loopback(0))
            .withPreference(backend)
            .withEngine(EngineOptions.ETHERNET);
    try (var udp = UdpPort.open(selection, (_, _) -> {});
        var socket = new DatagramSocket()) {
      socket.connect(udp.port().localEndpoint().toSocketAddress());
      socket.send(new DatagramPacket(new byte[1473], 1473));
      socket.send(new DatagramPacket(new byte[9000], 9000));
      Await.until(
          () ->
              udp.poll(0) == 0 && udp.port().counters().dropped(DropReason.RECEIVE_TRUNCATED) == 2);
      assertEquals(1, messages.size());
      assertTrue(messages.getFirst().contains("above 1472 bytes"), messages.getFirst());
    } finally {
      log.setFilter(null);
    }
  }

  @RepeatedTest(10)
  void aPortIsFreeAfterItHasMovedBetweenThreads() throws Exception {
    UdpPort udp = openEcho();
    int _ = udp.poll(0);
    Thread.startVirtualThread(udp::run);
    assertEchoes(udp, 1);
    closeAndRebind(udp);
  }

  @Test
  void portsOnVirtualThreadsShareTheirCarriers() throws IOException {
    List<UdpPort> ports =
        Stream.generate(UdpPortTest::openEcho)
            .limit(Math.min(16, Runtime.getRuntime().availableProcessors() + 1))
            .toList();
    ports.forEach(udp -> Thread.startVirtualThread(udp::run));
    for (UdpPort udp : ports) {
      assertEchoes(udp, 100);
    }
    for (UdpPort udp : ports) {
      closeAndRebind(udp);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anInterruptEndsRunAndPoll(boolean isVirtual) throws IOException {
    Thread.Builder threads = isVirtual ? Thread.ofVirtual() : Thread.ofPlatform();
    UdpPort udp = openEcho();
    Thread thread =
        threads.start(
            () -> {
              udp.run();
              int _ = udp.poll(Await.LONG_SLEEP_NS);
            });
    assertEchoes(udp, 1);
    thread.interrupt();
    Await.until(() -> !thread.isAlive());
    closeAndRebind(udp);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anotherThreadCanCloseThePort(boolean stopsFirst) throws Exception {
    try (var executor = Executors.newSingleThreadExecutor()) {
      UdpPort udp = openEcho();
      var running = executor.submit(udp::run);
      assertEchoes(udp, 1);
      if (stopsFirst) {
        udp.stop();
        running.get();
      }
      closeAndRebind(udp);
      running.get();
    }
  }
}
