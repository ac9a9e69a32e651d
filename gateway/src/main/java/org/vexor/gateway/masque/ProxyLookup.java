package org.vexor.gateway.masque;

import io.netty.buffer.ByteBuf;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.vexor.base.net.Target;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.client.TunnelListener;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.uri.UdpTarget;

/// Resolves a name at a MASQUE proxy, which reports the address as the `next-hop` of a UDP tunnel
/// (RFC 9209 §2.1.2). Nothing is sent to the target.
final class ProxyLookup {
  private static final long TIMEOUT_SECONDS = 6;

  private ProxyLookup() {}

  /// Blocks until the proxy responds.
  static InetAddress resolve(MasqueClient client, Target target) throws UnknownHostException {
    Optional<InetAddress> literal = literal(target.host());
    if (literal.isPresent()) {
      return literal.get();
    }
    var response = new ArrayBlockingQueue<TunnelState>(1);
    UdpTunnel tunnel =
        client.open(
            UdpTarget.of(target.authority()),
            new TunnelListener() {
              @Override
              public void payload(UdpTunnel from, ByteBuf payload) {}

              @Override
              public void state(UdpTunnel of, TunnelState state) {
                if (state instanceof TunnelState.Open || state instanceof TunnelState.Refused) {
                  boolean _ = response.offer(state);
                }
              }
            });
    try {
      return switch (response.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        case TunnelState.Open open ->
            open.proxyStatus().stream()
                .flatMap(status -> status.nextHop().flatMap(ProxyLookup::literal).stream())
                .findFirst()
                .orElseThrow(() -> failure(target, "it reports no next-hop; use an IP address"));
        case TunnelState.Refused refused -> throw failure(target, refused.reason());
        case null, default -> throw failure(target, "no response in " + TIMEOUT_SECONDS + " s");
      };
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw failure(target, "interrupted");
    } finally {
      tunnel.close();
    }
  }

  /// Parses an IP address with an optional port.
  private static Optional<InetAddress> literal(String text) {
    try {
      return Optional.of(InetAddress.ofLiteral(text.replaceFirst("^([0-9.]+|\\[.*]):\\d+$", "$1")));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static UnknownHostException failure(Target target, String reason) {
    return new UnknownHostException(
        "the MASQUE proxy cannot resolve " + target.host() + ": " + reason);
  }
}
