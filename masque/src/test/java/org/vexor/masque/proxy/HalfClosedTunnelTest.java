package org.vexor.masque.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.request.ProxySettings;

/// Tests that a TCP tunnel ends when a side that has closed its sending direction goes away.
final class HalfClosedTunnelTest {
  private final ProxyLab lab = new ProxyLab();
  private final ServerSocket server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
  private final ProxySettings settings =
      ProxyLab.settings(AccessList.allowAll(), ProxyLimits.DEFAULT, ProxyLab.LOOPBACK);
  private final MasqueProxy proxy = lab.start(settings, _ -> new CompletableFuture<>());
  private final AnyTunnel tunnel = new AnyTunnel(AnyTunnel.Type.TCP, server.getLocalPort());

  HalfClosedTunnelTest() throws IOException {
    server.setSoTimeout(30_000);
  }

  @AfterEach
  void close() throws IOException {
    lab.close();
    server.close();
  }

  @ParameterizedTest
  @CsvSource({"HTTP_3, false", "HTTP_3, true", "HTTP_2, true"})
  void aClientCancelsAfterItsHalfClose(HttpVersion version, boolean isChained) throws Exception {
    MasqueProxy first = isChained ? lab.startChained(settings, proxy) : proxy;
    lab.client(version, first).send(tunnel.requestHead(FieldLines.EMPTY), tunnel);
    try (Socket target = server.accept()) {
      target.setSoTimeout(30_000);
      tunnel.onStream(RequestStream::finish);
      assertEquals(-1, target.getInputStream().read());
      assertEquals(1, proxy.admission().quotas().tunnels());

      tunnel.onStream(stream -> stream.abort(StreamError.CANCELLED));
      MasqueLab.await("the end of the tunnel", () -> proxy.admission().quotas().tunnels() == 0);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aTargetClosesDuringAnUpload(HttpVersion version) throws Exception {
    lab.client(version, proxy).send(tunnel.requestHead(FieldLines.EMPTY), tunnel);
    server.accept().close();
    MasqueLab.await("the target's FIN", () -> tunnel.ended);
    MasqueLab.await(
        "the end of the tunnel",
        () -> {
          tunnel.onStream(
              stream -> {
                stream.write(Unpooled.wrappedBuffer(new byte[100]));
                stream.flush();
              });
          return proxy.admission().quotas().tunnels() == 0;
        });
  }
}
