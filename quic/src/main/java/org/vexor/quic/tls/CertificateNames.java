package org.vexor.quic.tls;

import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The subject alternative names of a server certificate.
///
/// @param names the DNS names in lower case; a wildcard, as in `*.example.com`, matches one label
/// @param addresses the IP addresses
public record CertificateNames(Set<String> names, Set<InetAddress> addresses) {
  private static final int DNS = 2;
  private static final int ADDRESS = 7;

  static CertificateNames of(X509Certificate certificate) {
    var names = new LinkedHashSet<String>();
    var addresses = new LinkedHashSet<InetAddress>();
    for (List<?> each : alternatives(certificate)) {
      if (each.get(0).equals(DNS)) {
        names.add(each.get(1).toString().toLowerCase(Locale.ROOT));
      } else if (each.get(0).equals(ADDRESS)) {
        addresses.add(InetAddress.ofLiteral(each.get(1).toString()));
      }
    }
    return new CertificateNames(names, addresses);
  }

  private static Collection<List<?>> alternatives(X509Certificate certificate) {
    try {
      Collection<List<?>> all = certificate.getSubjectAlternativeNames();
      return all == null ? List.of() : all;
    } catch (CertificateParsingException _) {
      return List.of(); // Malformed names are of no use to clients either.
    }
  }

  /// Returns the names and addresses, separated by commas.
  @Override
  public String toString() {
    return Stream.concat(names.stream(), addresses.stream().map(InetAddress::getHostAddress))
        .collect(Collectors.joining(", "));
  }
}
