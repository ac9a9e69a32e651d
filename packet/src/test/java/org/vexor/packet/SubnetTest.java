package org.vexor.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

final class SubnetTest {
  private static boolean contains(String subnet, String address) {
    Endpoint endpoint =
        Endpoint.parse((address.contains(":") ? "[" + address + "]" : address) + ":0");
    return Subnet.parse(subnet).contains(endpoint.high(), endpoint.low());
  }

  @Test
  void containsAddressesWithSamePrefix() {
    assertTrue(contains("10.0.0.0/8", "10.200.3.4"));
    assertFalse(contains("10.0.0.0/8", "11.0.0.1"));
    assertTrue(contains("192.0.2.7", "192.0.2.7"));
    assertFalse(contains("192.0.2.7", "192.0.2.6"));
    assertTrue(contains("0.0.0.0/0", "203.0.113.9"));
    assertFalse(contains("0.0.0.0/0", "2001:db8::1"));
    assertTrue(contains("2001:db8::/32", "2001:db8:7::1"));
    assertFalse(contains("2001:db8::/32", "2001:db9::1"));
  }

  @Test
  void rejectsMalformedText() {
    for (String malformed :
        new String[] {"", "localhost", "10.0.0.0/33", "10.0.0.0/", "::/129", "/8"}) {
      assertThrows(IllegalArgumentException.class, () -> Subnet.parse(malformed), malformed);
    }
  }

  @Property
  void toStringRoundTrips(@ForAll int address, @ForAll @IntRange(max = 32) int bits) {
    // A Subnet holds the upper and lower 64 bits of an IPv6 address. IPv4 is stored as
    // ::ffff:a.b.c.d, which adds 96 bits to the prefix length.
    var subnet = new Subnet(0, Endpoint.ipv4Low(address), 96 + bits);
    assertEquals(subnet, Subnet.parse(subnet.toString()));
    assertTrue(subnet.contains(0, Endpoint.ipv4Low(address)));
  }
}
