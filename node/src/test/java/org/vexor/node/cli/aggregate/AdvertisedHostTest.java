package org.vexor.node.cli.aggregate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.quic.tls.CertificateNames;

final class AdvertisedHostTest {
  /// The columns are the bound address, the certificate's names, and the expected host.
  @ParameterizedTest
  @CsvSource({
    "0.0.0.0, '', Box",
    "2001:db8::1, '', [2001:db8::1]",
    "0.0.0.0, localhost fleet.example, fleet.example",
    "0.0.0.0, fleet.example box.example, box.example",
    "0.0.0.0, *.example.com, box.example.com",
    "0.0.0.0, localhost 127.0.0.1 192.0.2.1, 192.0.2.1",
    "0.0.0.0, localhost, localhost",
    "192.0.2.1, fleet.example 192.0.2.1, 192.0.2.1",
    "192.0.2.1, fleet.example 192.0.2.2, fleet.example",
    "127.0.0.1, fleet.example localhost, localhost"
  })
  void choosesAHostOfTheCertificate(String bound, String entries, String expected) {
    var names = new LinkedHashSet<String>();
    var addresses = new LinkedHashSet<InetAddress>();
    for (String entry : entries.split(" ", -1)) {
      boolean _ =
          entry.matches("[0-9.]+") ? addresses.add(InetAddress.ofLiteral(entry)) : names.add(entry);
    }
    Optional<CertificateNames> certificate =
        entries.isEmpty() ? Optional.empty() : Optional.of(new CertificateNames(names, addresses));
    assertEquals(expected, AdvertisedHost.of(InetAddress.ofLiteral(bound), "Box", certificate));
  }
}
