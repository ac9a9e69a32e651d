package org.vexor.masque.proxy.policy;

import java.util.ArrayList;
import java.util.List;
import org.vexor.packet.Endpoint;

/// An IPv4 address that is embedded in an IPv6 address by a transition mechanism.
///
/// @param form the mechanism's name, such as `NAT64`
/// @param low the lower 64 bits of the address in IPv4-mapped form, as in [Endpoint]
record EmbeddedIpv4(String form, long low) {
  private static final Network COMPATIBLE = Network.parse("::/96");
  private static final Network TRANSLATED = Network.parse("::ffff:0:0:0/96");
  private static final Network NAT64 = Network.parse("64:ff9b::/96");
  private static final Network LOCAL_NAT64 = Network.parse("64:ff9b:1::/48");
  private static final Network SIX_TO_FOUR = Network.parse("2002::/16");
  private static final Network TEREDO = Network.parse("2001::/32");

  /// The upper 32 bits of an ISATAP interface identifier (RFC 5214 §6.1), without the
  /// universal/local bit.
  private static final int ISATAP_ID_PREFIX = 0x00005efe;

  private static final int UNIVERSAL_LOCAL_BIT = 0x0200_0000;

  /// Returns all IPv4 addresses that are embedded in the IPv6 address with these upper and lower 64
  /// bits. The list is empty for an IPv4 address.
  static List<EmbeddedIpv4> findAll(long high, long low) {
    if (Endpoint.isIpv4(high, low)) {
      return List.of();
    }
    var embedded = new ArrayList<EmbeddedIpv4>();
    if (COMPATIBLE.contains(high, low)) {
      embedded.add(of("IPv4-compatible", (int) low));
    }
    if (TRANSLATED.contains(high, low)) {
      embedded.add(of("IPv4-translated", (int) low));
    }
    if (NAT64.contains(high, low) || LOCAL_NAT64.contains(high, low)) {
      embedded.add(of("NAT64", (int) low));
    }
    if (SIX_TO_FOUR.contains(high, low)) {
      embedded.add(of("6to4", (int) (high >>> 16)));
    }
    if (TEREDO.contains(high, low)) {
      embedded.add(of("Teredo server", (int) high));
      // Teredo stores the client's address with every bit inverted (RFC 4380 §4).
      embedded.add(of("Teredo", ~(int) low));
    }
    if (((int) (low >>> 32) & ~UNIVERSAL_LOCAL_BIT) == ISATAP_ID_PREFIX) {
      embedded.add(of("ISATAP", (int) low));
    }
    return embedded;
  }

  private static EmbeddedIpv4 of(String form, int address) {
    return new EmbeddedIpv4(form, Endpoint.ipv4Low(address));
  }
}
