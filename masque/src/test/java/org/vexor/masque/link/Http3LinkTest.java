package org.vexor.masque.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.EchoServer;
import org.vexor.masque.http3.Http3Connection;
import org.vexor.masque.http3.Http3Options;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.QuicServer;

final class Http3LinkTest {
  @Test
  void describesAnOrderlyCloseInWords() throws Exception {
    try (var lab = new MasqueLab()) {
      var proxySide = new CompletableFuture<Http3Connection>();
      var clientSide = new CompletableFuture<Http3Connection>();
      QuicServer server =
          lab.server(
              EndpointOptions.DEFAULT,
              Http3Connection.server(
                  Http3Options.SERVER,
                  connection -> {
                    proxySide.complete(connection);
                    return new EchoServer();
                  }));
      lab.connect(
          EndpointOptions.DEFAULT,
          server,
          Http3Connection.client(Http3Options.CLIENT, clientSide::complete));
      Http3Link link = new Http3Link(MasqueLab.await(clientSide)).startMonitoring();
      var _ = MasqueLab.await(MasqueLab.await(proxySide).settings());

      MasqueLab.await(proxySide).close();
      assertEquals("the proxy closed the connection", MasqueLab.await(link.closed()));
    }
  }
}
