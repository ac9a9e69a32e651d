package org.vexor.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;

final class PortConfigTest {
  private final PortConfig ports =
      new PortConfig(
          Optional.of(new PortConfig.Range(10, 13)),
          Optional.of(Endpoint.parse("192.0.2.1:0").address()),
          Optional.of(Endpoint.parse("192.0.2.2:7")));

  private static int bind(int port) {
    if (port == 10) {
      throw new PortException("in use", "");
    }
    return port;
  }

  @Test
  void takesTheFirstFreePortAndNeverLeavesAConfiguredRange() {
    assertEquals(12, (int) ports.open(true, Set.of(11), PortConfigTest::bind));
    assertThrows(PortException.class, () -> ports.open(true, Set.of(11, 12), PortConfigTest::bind));
    assertEquals(9020, (int) PortConfig.DEFAULT.open(false, Set.of(), PortConfigTest::bind));
  }

  @Test
  void advertisesTheConfiguredAddresses() {
    assertEquals("192.0.2.2:7", ports.advertised(Endpoint.loopback(4), 4).toString());
    assertEquals("192.0.2.1:5", ports.advertised(Endpoint.loopback(5), 4).toString());
  }
}
