package org.vexor.masque.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;

/// Tests that the proxy sends no faster than the stated capacity, even on a short path.
final class LinkCapacityTest {
  private static final int BYTES_PER_SECOND = 100_000;
  private static final int RESPONSE_BYTES = 25_000;

  private static ServerSocket listen() throws IOException {
    var server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
    server.setSoTimeout(30_000);
    return server;
  }

  private static MasqueProxy start(ProxyLab lab) {
    return lab.start(
        MasqueLab.anyPort(),
        ProxyLab.settings(AccessList.allowAll(), ProxyLimits.DEFAULT, ProxyLab.LOOPBACK),
        _ -> new CompletableFuture<>(),
        ProxyOptions.quic(1).withLinkCapacity(BYTES_PER_SECOND));
  }

  private static AnyTunnel open(MasqueProxy proxy, ProxyLab lab, AnyTunnel.Type type, int port)
      throws Exception {
    var tunnel = new AnyTunnel(type, port);
    lab.client(HttpVersion.HTTP_3, proxy).send(tunnel.requestHead(FieldLines.EMPTY), tunnel);
    return tunnel;
  }

  @ParameterizedTest
  @EnumSource(names = {"UDP", "TCP", "HTTP"})
  void twoSecondsOfDataTakeMoreThanASecond(AnyTunnel.Type type) throws Exception {
    var target = new AnyTarget(type);
    try (var lab = new ProxyLab()) {
      AnyTunnel tunnel = open(start(lab), lab, type, target.port);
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
  void aTargetsResetFollowsThePacedData() throws Exception {
    try (var lab = new ProxyLab();
        var server = listen()) {
      AnyTunnel tunnel = open(start(lab), lab, AnyTunnel.Type.TCP, server.getLocalPort());
      try (Socket socket = server.accept()) {
        socket.getOutputStream().write(new byte[RESPONSE_BYTES]);
        MasqueLab.await("the first part", () -> tunnel.receivedBytes.get() > 0);
        socket.setSoLinger(true, 0);
      }
      MasqueLab.await("the reset", () -> tunnel.ended);
      assertTrue(tunnel.receivedBytes.get() > RESPONSE_BYTES / 2, "got " + tunnel.receivedBytes);
    }
  }

  @Test
  void aDrainDeliversTheRestOfAClosedTunnel() throws Exception {
    try (var lab = new ProxyLab();
        var server = listen()) {
      MasqueProxy proxy = start(lab);
      AnyTunnel tunnel = open(proxy, lab, AnyTunnel.Type.TCP, server.getLocalPort());
      var receivedAtExit =
          new FutureTask<>(
              () -> proxy.drain(Duration.ofSeconds(30)) ? tunnel.receivedBytes.get() : -1);
      try (Socket socket = server.accept()) {
        var _ = MasqueLab.await(tunnel.responseHead);
        tunnel.onStream(RequestStream::finish);
        Thread drain = Thread.ofPlatform().start(receivedAtExit);
        MasqueLab.await("the drain", () -> drain.getState() == Thread.State.TIMED_WAITING);
        socket.getOutputStream().write(new byte[RESPONSE_BYTES]);
      }
      assertEquals(RESPONSE_BYTES, receivedAtExit.get());
    }
  }

  @Test
  void theEndOfAStreamFollowsThePacedData() throws Exception {
    try (var lab = new ProxyLab();
        var server = listen()) {
      AnyTunnel tunnel = open(start(lab), lab, AnyTunnel.Type.TCP, server.getLocalPort());
      try (Socket socket = server.accept()) {
        socket.getOutputStream().write(new byte[RESPONSE_BYTES]);
      }
      MasqueLab.await("the end of the stream", () -> tunnel.ended);
      assertEquals(RESPONSE_BYTES, tunnel.receivedBytes.get());
    }
  }
}
