package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

final class RunEffectsTest {
  @Test
  void warnsOfIpv6DestinationsOnlyIfIpv6IsDisabled() {
    List<String> destinations =
        List.of("127.0.0.1:1", "[::1]:2", "localhost:3", "[::FFFF:127.0.0.1]:4");
    assertEquals(List.of(), RunEffects.ipv6Warnings("--forward", destinations, () -> false));
    List<String> warnings = RunEffects.ipv6Warnings("--forward", destinations, () -> true);
    assertEquals(1, warnings.size());
    assertTrue(warnings.getFirst().startsWith("--forward [::1]:2 is unreachable: "));
  }

  @Test
  void doesNotThrowForAnInvalidAddress() {
    List<String> destinations = List.of("[::1:9000", "[fe80::1%absent0]:9000");
    assertEquals(List.of(), RunEffects.ipv6Warnings("--forward", destinations, () -> false));
  }
}
