package org.vexor.masque.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;

/// Tests that the proxy sends no faster than the stated capacity, even on a short path.
final class LinkCapacityTest {
  private static final int BYTES_PER_SECOND = 100_000;

  private static AnyTunnel open(ProxyLab lab, AnyTunnel.Type type, int port) throws Exception {
    MasqueProxy proxy =
        lab.start(
            MasqueLab.anyPort(),
            ProxyLab.settings(AccessList.allowAll(), ProxyLimits.DEFAULT, ProxyLab.LOOPBACK),
            _ -> new CompletableFuture<>(),
            ProxyOptions.quic(1).withLinkCapacity(BYTES_PER_SECOND));
    var tunnel = new AnyTunnel(type, port);
    lab.client(HttpVersion.HTTP_3, proxy).send(tunnel.requestHead(FieldLines.EMPTY), tunnel);
    return tunnel;
  }

  @ParameterizedTest
  @EnumSource(names = {"UDP", "TCP", "HTTP"})
  void twoSecondsOfDataTakeMoreThanASecond(AnyTunnel.Type type) throws Exception {
    var target = new AnyTarget(type);
    try (var lab = new ProxyLab()) {
      AnyTunnel tunnel = open(lab, type, target.port);
      MasqueLab.await(
          "data at the target",
          () -> {
            tunnel.send();
            return target.receivedBytes.get() > 0;
          });

      long startNs = System.nanoTime();
      MasqueLab.await(
          "data at the client",
          () -> {
            for (int i = 0; i < 10; i++) {
              target.reply();
            }
            return tunnel.receivedBytes.get() >= 2 * BYTES_PER_SECOND;
          });
      long elapsedMs = (System.nanoTime() - startNs) / 1_000_000;
      assertTrue(elapsedMs > 1_000, "took " + elapsedMs + " ms");
    } finally {
      target.close();
    }
  }

  @Test
  void theEndOfAStreamFollowsItsPacedData() throws Exception {
    try (var lab = new ProxyLab();
        var server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      server.setSoTimeout(30_000);
      AnyTunnel tunnel = open(lab, AnyTunnel.Type.TCP, server.getLocalPort());
      try (Socket socket = server.accept()) {
        socket.getOutputStream().write(new byte[BYTES_PER_SECOND / 4]);
      }
      MasqueLab.await("the end of the stream", () -> tunnel.ended);
      assertEquals(BYTES_PER_SECOND / 4, tunnel.receivedBytes.get());
    }
  }
}
