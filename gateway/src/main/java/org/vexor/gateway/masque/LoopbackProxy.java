package org.vexor.gateway.masque;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import org.vexor.base.net.HttpProxy;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.local.ListenerLimits;
import org.vexor.masque.local.SocksLogin;
import org.vexor.masque.local.SocksServer;
import org.vexor.masque.local.TunnelObserver;

/// A loopback HTTP proxy that relays this process's TCP connections into the tunnel. A random
/// password keeps other processes out.
final class LoopbackProxy implements AutoCloseable {
  private static final int SECRET_BYTES = 16;

  private final SocksServer server;
  private final String secret;

  LoopbackProxy(ProxyClient proxyClient) {
    byte[] random = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(random);
    secret = HexFormat.of().formatHex(random);
    server =
        new SocksServer(
            proxyClient.connectionLoops(),
            proxyClient.transport(),
            proxyClient.client(),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            ListenerLimits.DEFAULT,
            Optional.of(new SocksLogin(secret, secret)),
            TunnelObserver.NONE);
  }

  HttpProxy proxy() {
    return new HttpProxy(
        server.address().getAddress().getHostAddress(),
        server.address().getPort(),
        Optional.of(new PasswordAuthentication(secret, secret.toCharArray())),
        /* isMasqueRelay= */ true);
  }

  @Override
  public void close() {
    server.close();
  }
}
