package org.vexor.masque.client;

import io.netty.buffer.Unpooled;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.HttpVersion;

final class LostMappingTest extends ClientLab {
  @Test
  void aUdpTunnelOverHttp1ReplacesASilentConnection() {
    var proxy = proxy(echo, 0);
    listen(proxy, HttpVersion.HTTP_1_1);
    var recorder = new TunnelRecorder();
    UdpTunnel tunnel =
        client(proxy, options -> options.withVersions(HttpVersion.HTTP_1_1)).open(TARGET, recorder);
    assertEcho(tunnel, recorder, 10);

    var stream = echo.flows.getFirst().stream();
    stream.eventLoop().submit(() -> stream.setReading(false)).syncUninterruptibly();
    var _ =
        lab.loops()
            .scheduleAtFixedRate(
                () -> tunnel.send(Unpooled.wrappedBuffer(new byte[10])), 0, 1, TimeUnit.SECONDS);
    MasqueLab.await(
        "an echo on a new connection",
        () -> tunnel.counters().opened() == 2 && !recorder.received.isEmpty());
  }
}
