package org.vexor.bench.masque;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.vexor.bench.netty.Transport;
import org.vexor.masque.http.HttpVersion;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.QuicClient;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.quic.tls.TlsOptions;

/// A command line of `--name VALUE` pairs.
record LoadOptions(Map<String, String> all) {
  static LoadOptions parse(String... arguments) {
    var all = new HashMap<String, String>();
    for (int i = 0; i + 1 < arguments.length; i += 2) {
      all.put(arguments[i], arguments[i + 1]);
    }
    return new LoadOptions(all);
  }

  boolean has(String name) {
    return all.containsKey(name);
  }

  String text(String name, String otherwise) {
    return all.getOrDefault(name, otherwise);
  }

  int number(String name, String otherwise) {
    return Integer.parseInt(text(name, otherwise));
  }

  /// Trusts the CA of `--ca`.
  TlsOptions tls() {
    return TlsOptions.of(HttpVersion.HTTP_3.alpn())
        .withTrust(PeerTrust.authorities(Path.of(text("--ca", "ca.pem"))));
  }

  /// Returns a QUIC client for HTTP/3.
  QuicClient client(Transport transport, EndpointOptions endpoint) {
    return QuicClient.bind(
        transport.datagrams(),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        1,
        tls(),
        endpoint);
  }
}
