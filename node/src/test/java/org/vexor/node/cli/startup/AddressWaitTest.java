package org.vexor.node.cli.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;
import org.vexor.packet.UdpPort;
import org.vexor.runtime.supervisor.NodeFailure;

final class AddressWaitTest {
  private static final InetAddress GRPC = InetAddress.ofLiteral("192.0.2.9");
  private static final InetAddress METRICS = InetAddress.ofLiteral("192.0.2.10");

  /// When each address is assigned; the others never are.
  private final Map<InetAddress, Duration> assignedAt = new HashMap<>();

  private final List<String> log = new ArrayList<>();
  private Duration now = Duration.ZERO;

  private final AddressWait wait =
      new AddressWait(
          List.of(new ListenAddress("--grpc", GRPC), new ListenAddress("--metrics", METRICS)),
          AddressWait.TIMEOUT,
          (_, line) -> log.add(line),
          new AddressWait.Host() {
            @Override
            public boolean isMissing(InetAddress address) {
              return now.compareTo(assignedAt.getOrDefault(address, Duration.ofDays(1))) < 0;
            }

            @Override
            public long nanoTime() {
              return now.toNanos();
            }

            @Override
            public void sleep(Duration duration) {
              now = now.plus(duration);
            }

            @Override
            public void onWait(String reason) {}
          });

  @Test
  void assignedAddressesCauseNoWaitAndNoMessage() {
    assignedAt.putAll(Map.of(GRPC, Duration.ZERO, METRICS, Duration.ZERO));
    assertFalse(wait.isNeeded());
    wait.await();
    assertEquals(Duration.ZERO, now);
    assertEquals(List.of(), log);
  }

  @Test
  void reportsEachAddressOnceAndEndsWhenAllAreAssigned() {
    assignedAt.putAll(Map.of(GRPC, Duration.ofSeconds(5), METRICS, Duration.ofSeconds(9)));
    var reasons = new ArrayList<Optional<String>>();
    assertTrue(wait.isNeeded());
    wait.await(reasons::add);
    assertEquals(Duration.ofSeconds(9), now);
    assertEquals(
        List.of(
            "waiting for the local address 192.0.2.9 (--grpc)",
            "the local address 192.0.2.9 (--grpc) is available",
            "waiting for the local address 192.0.2.10 (--metrics)",
            "the local address 192.0.2.10 (--metrics) is available"),
        log.stream().map(line -> line.replaceFirst(":.*", "")).toList());
    assertTrue(log.getFirst().contains("no interface has it (this host has "), log.getFirst());
    assertEquals(
        List.of(Optional.of(log.get(0)), Optional.of(log.get(2)), Optional.empty()), reasons);
  }

  @Test
  void allWaitsShareOneTimeout() {
    assignedAt.put(METRICS, Duration.ofSeconds(40));
    wait.awaitOptions(Set.of("--metrics"));
    assertEquals(Duration.ofSeconds(40), now);
    String message = String.valueOf(assertThrows(NodeFailure.class, wait::await).getMessage());
    assertEquals(AddressWait.TIMEOUT, now);
    assertTrue(message.startsWith("cannot bind 192.0.2.9 (--grpc) after 60 s: "), message);
  }

  @Test
  void recognizesAMissingAddressInBindErrors() throws IOException {
    assertTrue(
        AddressWait.isCausedByMissingAddress(
            assertThrows(IOException.class, () -> new ServerSocket(0, 1, GRPC).close())));
    assertTrue(
        AddressWait.isCausedByMissingAddress(
            assertThrows(
                PortException.class,
                () -> UdpPort.open(Endpoint.of(GRPC, 0), (_, _) -> {}).close())));
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (var used = new ServerSocket(0, 1, loopback)) {
      assertFalse(
          AddressWait.isCausedByMissingAddress(
              assertThrows(
                  IOException.class,
                  () -> new ServerSocket(used.getLocalPort(), 1, loopback).close())));
    }
  }
}
