package org.vexor.masque.proxy.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Tests the limits on the number of tunnels, and the rate limit ([ClientRateLimiter]) of each
/// client.
final class TunnelQuotasTest {
  /// Allows three tunnels in total, and two per client.
  private static final ProxyLimits SMALL_LIMITS = ProxyLimits.DEFAULT.withTunnels(3, 2);

  /// Asserts that a tunnel was admitted, and returns its permit, which counts against the limits
  /// until it is closed.
  private static TunnelQuotas.Place assertAdmitted(TunnelQuotas.Outcome outcome) {
    return assertInstanceOf(TunnelQuotas.Outcome.Admitted.class, outcome).permit();
  }

  @Test
  void admitsUpToTheLimitsAndAgainAfterATunnelCloses() {
    var quotas = new TunnelQuotas(SMALL_LIMITS);
    TunnelQuotas.Place first = assertAdmitted(quotas.open("a"));
    var _ = assertAdmitted(quotas.open("a"));
    assertInstanceOf(TunnelQuotas.Outcome.ClientFull.class, quotas.open("a"));
    var _ = assertAdmitted(quotas.open("b"));
    assertInstanceOf(TunnelQuotas.Outcome.Full.class, quotas.open("c"));
    first.close();
    first.close();
    assertEquals(2, quotas.tunnels());
    var _ = assertAdmitted(quotas.open("a"));
    assertEquals(2, quotas.clients());
  }

  @Test
  void newLimitsApplyToNewTunnels() {
    var quotas = new TunnelQuotas(SMALL_LIMITS);
    TunnelQuotas.Place first = assertAdmitted(quotas.open("a"));
    quotas.limits(SMALL_LIMITS.withTunnels(1, 1));
    assertInstanceOf(TunnelQuotas.Outcome.Full.class, quotas.open("b"));
    first.close();
    var _ = assertAdmitted(quotas.open("b"));
  }

  @Test
  void tunnelsOfAClientShareItsRateLimit() {
    var quotas = new TunnelQuotas(SMALL_LIMITS.withRates(3, 1_000));
    ClientRateLimiter first = assertAdmitted(quotas.open("a")).rateLimiter();
    ClientRateLimiter second = assertAdmitted(quotas.open("a")).rateLimiter();
    assertTrue(first.take(100, 0));
    assertTrue(second.take(100, 0));
    assertTrue(first.take(100, 0));
    assertFalse(second.take(100, 0), "the rate limit is 3 datagrams per second");
    assertTrue(second.take(100, 400_000_000));
    assertFalse(first.take(2_000, 10_000_000_000L), "the rate limit is 1,000 bytes per second");
    assertNotEquals(first, assertAdmitted(quotas.open("b")).rateLimiter());
  }

  @Test
  void isUnlimitedByDefault() {
    ClientRateLimiter unlimited =
        assertAdmitted(new TunnelQuotas(SMALL_LIMITS).open("a")).rateLimiter();
    assertFalse(unlimited.isLimited());
    assertTrue(unlimited.take(1 << 30, 0));
  }

  @Test
  void identifiesAClientByUserNameOrNetwork() {
    InetAddress first = InetAddress.ofLiteral("2001:db8:1:2::1");
    assertEquals("user alice", TunnelQuotas.client("alice", first));
    assertEquals(
        TunnelQuotas.client("", first),
        TunnelQuotas.client("", InetAddress.ofLiteral("2001:db8:1:2:ffff::9")));
    assertNotEquals(
        TunnelQuotas.client("", InetAddress.ofLiteral("192.0.2.1")),
        TunnelQuotas.client("", InetAddress.ofLiteral("192.0.2.2")));
  }

  @Test
  void rejectsInvalidLimits() {
    assertThrows(IllegalArgumentException.class, () -> SMALL_LIMITS.withTunnels(0, 1));
    assertThrows(IllegalArgumentException.class, () -> SMALL_LIMITS.withRates(-1, 0));
    assertTrue(SMALL_LIMITS.idleTimeout().compareTo(Duration.ofMinutes(2)) >= 0);
  }

  @Test
  void reconnectingDoesNotRefillTheRateLimit() {
    var limited = new TunnelQuotas(ProxyLimits.DEFAULT.withRates(0, 100));
    try (var first = ((TunnelQuotas.Outcome.Admitted) limited.open("a")).permit()) {
      assertTrue(first.rateLimiter().charge(1_000_000, System.nanoTime()) > 0);
    }
    assertFalse(
        ((TunnelQuotas.Outcome.Admitted) limited.open("a"))
            .permit()
            .rateLimiter()
            .take(1, System.nanoTime()));
  }
}
