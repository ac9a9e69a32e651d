package org.vexor.examples;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.TunnelListener;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.quic.tls.TlsOptions;

/// Sends one datagram through a MASQUE proxy and prints the response. If a public CA issued the
/// proxy's certificate, use `ProxyClient.connect(PROXY_URL)`.
public final class ThroughProxy {
  public static void main(String[] arguments) throws Exception {
    if (arguments.length != 3) {
      System.err.println("usage: ThroughProxy PROXY_URL CA_FILE TARGET:PORT");
      System.exit(2);
    }
    PeerTrust trust = PeerTrust.authorities(Path.of(arguments[1]));
    var options =
        ClientOptions.of(UriTemplate.ofProxy(arguments[0]), TlsOptions.of("h3").withTrust(trust));
    var response = new CompletableFuture<String>();
    var listener =
        new TunnelListener() {
          @Override
          public void payload(UdpTunnel tunnel, ByteBuf payload) {
            response.complete(payload.toString(StandardCharsets.UTF_8));
          }

          @Override
          public void state(UdpTunnel tunnel, TunnelState state) {
            if (state instanceof TunnelState.Refused refused) {
              response.completeExceptionally(new IOException(refused.reason()));
            }
          }
        };
    try (var proxy = ProxyClient.start(options)) {
      var tunnel = proxy.client().open(UdpTarget.of(arguments[2]), listener);
      var _ = tunnel.send(Unpooled.copiedBuffer("hello", StandardCharsets.UTF_8));
      System.out.println("response: " + response.get(20, TimeUnit.SECONDS));
    }
  }
}
