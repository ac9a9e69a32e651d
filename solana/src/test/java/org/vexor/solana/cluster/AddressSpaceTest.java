package org.vexor.solana.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AddressSpaceTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "127.0.0.1",
        "10.1.2.3",
        "172.16.0.1",
        "172.31.255.255",
        "192.168.1.1",
        "169.254.0.1",
        "100.64.0.1",
        "0.1.2.3",
        "255.255.255.255",
        "::1",
        "fd00::1",
        "fe80::1"
      })
  void privateAddressesAreNotGlobal(String text) {
    assertFalse(AddressSpace.GLOBAL.contains(InetAddress.ofLiteral(text)));
    assertTrue(AddressSpace.ANY.contains(InetAddress.ofLiteral(text)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"172.15.255.255", "172.32.0.0", "100.128.0.0", "192.0.2.1", "2001:db8::1"})
  void addressesAdjacentToPrivateRangesAreGlobal(String text) {
    assertTrue(AddressSpace.GLOBAL.contains(InetAddress.ofLiteral(text)));
  }
}
