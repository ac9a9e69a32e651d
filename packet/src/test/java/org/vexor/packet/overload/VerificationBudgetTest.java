package org.vexor.packet.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Endpoint;

/// Tests [VerificationBudget], a rate limit on signature checks of useless packets, and
/// [TopSources]. Each budget here is created at time 0, and each of its token buckets allows 100
/// wasted checks per second. `admits` takes a key that identifies the sender, and the time in
/// nanoseconds.
final class VerificationBudgetTest {
  @Test
  void limitsFloodFromManyAddressesAndStillAdmitsProvenSource() {
    var budget = new VerificationBudget(100, 0);
    // The source with the key -1 has sent a useful packet. The flood comes from the sources with
    // keys 0 and up, one per 100 µs.
    budget.useful(-1);
    int checks = 0;
    for (long source = 0; source < 1_000_000; source++) {
      if (budget.admits(source, source * 100_000)) {
        budget.wasted(source, 1);
        checks++;
      }
      assertTrue(budget.admits(-1, source * 100_000));
    }
    assertEquals(2 * 100 * 100, checks, 60, "two token buckets at 100 per second for 100 s");
  }

  @Test
  void badSourceDoesNotBlockNewSourcesAndIsNotBanned() {
    var budget = new VerificationBudget(100, 0);
    while (budget.admits(7, 0)) {
      budget.wasted(7, 1);
    }
    assertTrue(budget.admits(8, 0));
    assertTrue(budget.admits(7, 10_000_000));
  }

  @Test
  void findsTopSourceAmongMany() {
    var sources = new TopSources();
    for (int i = 0; i < 100_000; i++) {
      // Every tenth packet comes from 10.0.0.1, and each other packet from a different address.
      sources.add(Endpoint.ipv4Low(i % 10 == 0 ? 0x0a000001 : i));
    }
    assertEquals(Set.of("10.0.0.1"), TopSources.top(List.of(sources), 1).keySet());
  }
}
