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
import org.apiguardian.api.API;

/// The subject alternative names of a server certificate.
///
/// @param names the DNS names in lower case; a wildcard, as in `*.example.com`, matches one label
/// @param addresses the IP addresses
@API(status = API.Status.STABLE)
public record CertificateNames(Set<String> names, Set<InetAddress> addresses) {
  private static final int DNS_NAME_TYPE = 2;
  private static final int IP_ADDRESS_TYPE = 7;

  static CertificateNames of(X509Certificate certificate) {
    var names = new LinkedHashSet<String>();
    var addresses = new LinkedHashSet<InetAddress>();
    for (List<?> entry : subjectAlternativeNames(certificate)) {
      if (entry.get(0).equals(DNS_NAME_TYPE)) {
        names.add(entry.get(1).toString().toLowerCase(Locale.ROOT));
      } else if (entry.get(0).equals(IP_ADDRESS_TYPE)) {
        addresses.add(InetAddress.ofLiteral(entry.get(1).toString()));
      }
    }
    return new CertificateNames(names, addresses);
  }

  private static Collection<List<?>> subjectAlternativeNames(X509Certificate certificate) {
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
