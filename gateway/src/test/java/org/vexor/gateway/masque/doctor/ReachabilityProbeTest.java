package org.vexor.gateway.masque.doctor;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReachabilityProbeTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static ReachabilityProbe.Result probe(int port, Duration timeout) {
    return ReachabilityProbe.overTcp(List.of(LOOPBACK), port, timeout);
  }

  @Test
  void anOpenTcpPortIsReachable() throws IOException {
    try (var server = new ServerSocket(0, 1, LOOPBACK)) {
      ReachabilityProbe.Result result = probe(server.getLocalPort(), TIMEOUT);
      assertTrue(result.isReachable() && result.isCertain(), result.fact());
    }
  }

  @Test
  void aRefusedTcpConnectionIsCertain() throws IOException {
    try (var notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(LOOPBACK, 0));
      ReachabilityProbe.Result result = probe(notListening.getLocalPort(), TIMEOUT);
      assertFalse(result.isReachable());
      assertTrue(result.isCertain());
      assertTrue(result.fact().endsWith("TCP port is closed"), result.fact());
    }
  }

  @Test
  void aTcpTimeoutIsInconclusive() throws IOException {
    try (var server = new ServerSocket(0, 1, LOOPBACK)) {
      ReachabilityProbe.Result result = probe(server.getLocalPort(), Duration.ZERO);
      assertFalse(result.isReachable());
      assertFalse(result.isCertain());
      assertTrue(result.fact().endsWith("timed out"), result.fact());
    }
  }
}
