package org.vexor.examples;

import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.quic.tls.TlsOptions;

/// Sends one datagram through a MASQUE proxy and prints the response. Arguments: PROXY CA.PEM
/// TARGET:PORT. If a public CA issued the proxy's certificate, use `ProxyClient.connect(PROXY)`.
public final class ThroughProxy {
  public static void main(String[] arguments) throws Exception {
    PeerTrust trust = PeerTrust.authorities(Path.of(arguments[1]));
    var options =
        ClientOptions.of(UriTemplate.ofProxy(arguments[0]), TlsOptions.of("h3").withTrust(trust));
    var response = new CompletableFuture<String>();
    try (var proxy = ProxyClient.start(options)) {
      var tunnel =
          proxy.udp(
              arguments[2], payload -> response.complete(payload.toString(StandardCharsets.UTF_8)));
      var _ = tunnel.send(Unpooled.copiedBuffer("hello", StandardCharsets.UTF_8));
      System.out.println("response: " + response.get(20, TimeUnit.SECONDS));
    }
  }
}
