package org.vexor.masque.link;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.vexor.masque.dial.AddressRace;

/// The host and port of a proxy. The host name is resolved again for each connection attempt.
///
/// @param host a host name, or an IP address without brackets
/// @param resolver the resolver for `host`
public record Destination(String host, int port, ProxyResolver resolver) {
  /// Creates a destination that uses the system resolver.
  public Destination(String host, int port) {
    this(host, port, ProxyResolver.SYSTEM);
  }

  /// Resolves the host on a virtual thread, and orders the addresses so that IPv4 and IPv6
  /// alternate. The stage fails with [DialException] if the name does not resolve.
  CompletionStage<List<InetAddress>> resolve() {
    var result = new CompletableFuture<List<InetAddress>>();
    var _ =
        Thread.ofVirtual()
            .name("resolve " + host)
            .start(
                () -> {
                  try {
                    result.complete(
                        AddressRace.alternating(
                            resolver.resolve(host), address -> address instanceof Inet4Address));
                  } catch (UnknownHostException _) {
                    result.completeExceptionally(
                        new DialException(
                            DialException.Stage.NAME, "host name " + host + " does not resolve"));
                  }
                });
    return result;
  }
}
