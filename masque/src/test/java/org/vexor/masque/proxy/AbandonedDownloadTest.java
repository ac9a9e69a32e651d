package org.vexor.masque.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;

/// Tests a client that closes its sending direction, and later cancels the tunnel.
final class AbandonedDownloadTest {
  @Test
  void theTunnelEndsWithoutAFailedWrite() throws Exception {
    try (var lab = new ProxyLab();
        var server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      server.setSoTimeout(30_000);
      MasqueProxy proxy =
          lab.start(
              ProxyLab.settings(AccessList.allowAll(), ProxyLimits.DEFAULT, ProxyLab.LOOPBACK),
              _ -> new CompletableFuture<>());
      var tunnel = new AnyTunnel(AnyTunnel.Type.TCP, server.getLocalPort());
      lab.client(HttpVersion.HTTP_3, proxy).send(tunnel.requestHead(FieldLines.EMPTY), tunnel);
      try (Socket target = server.accept()) {
        target.setSoTimeout(30_000);
        tunnel.onStream(RequestStream::finish);
        assertEquals(-1, target.getInputStream().read());
        assertEquals(1, proxy.gate().ledger().tunnels());

        tunnel.onStream(stream -> stream.abort(StreamError.CANCELLED));
        MasqueLab.await("the end of the tunnel", () -> proxy.gate().ledger().tunnels() == 0);
      }
    }
  }
}
