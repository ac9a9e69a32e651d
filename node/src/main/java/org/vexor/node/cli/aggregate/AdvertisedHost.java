package org.vexor.node.cli.aggregate;

import io.netty.util.NetUtil;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.vexor.quic.tls.CertificateNames;

/// Chooses the host of the URLs that an aggregator prints.
final class AdvertisedHost {
  private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");

  private AdvertisedHost() {}

  /// Returns the bound address, or the host name if that address is the wildcard. Clients reject a
  /// host that the certificate lacks, so with TLS it returns the best one that the certificate has.
  static String of(InetAddress bound, String hostName, Optional<CertificateNames> certificate) {
    String plain = bound.isAnyLocalAddress() ? hostName : literal(bound);
    if (certificate.isEmpty() || certificate.get().addresses().contains(bound)) {
      return plain;
    }
    String label = firstLabel(hostName.toLowerCase(Locale.ROOT));
    Stream<String> names = certificate.get().names().stream().map(name -> name.replace("*", label));
    Stream<String> addresses =
        certificate.get().addresses().stream()
            .filter(_ -> bound.isAnyLocalAddress())
            .map(AdvertisedHost::literal);
    return Stream.concat(names, addresses)
        .min(
            Comparator.comparing(
                    (String host) -> LOOPBACK.contains(host) != bound.isLoopbackAddress())
                .thenComparing(host -> !firstLabel(host).equals(label)))
        .orElse(plain);
  }

  private static String firstLabel(String name) {
    return name.replaceFirst("\\..*", "");
  }

  private static String literal(InetAddress address) {
    String text = NetUtil.toAddressString(address);
    return address instanceof Inet6Address ? "[" + text + "]" : text;
  }
}
