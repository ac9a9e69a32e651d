package org.vexor.quic.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests the limits on concurrent handshakes and connections, in total and per address.
final class AdmissionControlTest {
  private static final ConnectionLimits LIMITS =
      ConnectionLimits.DEFAULT.withConnections(3, 2).withHandshakes(3, 2);

  private final AdmissionControl control = new AdmissionControl(LIMITS, System::nanoTime);

  private static InetAddress host(String literal) throws UnknownHostException {
    return InetAddress.getByName(literal);
  }

  private AdmissionControl.Ticket admit(String literal) throws UnknownHostException {
    return control.admit(host(literal)).orElseThrow();
  }

  @Test
  void handshakesAreLimitedPerAddressAndInTotal() throws Exception {
    admit("10.0.0.1");
    admit("10.0.0.1");
    assertEquals(
        Optional.of(AdmissionOutcome.TOO_MANY_HANDSHAKES_OF_ADDRESS),
        control.exceededLimit(host("10.0.0.1")));
    AdmissionControl.Ticket secondClientTicket = admit("10.0.0.2");
    assertEquals(
        Optional.of(AdmissionOutcome.TOO_MANY_HANDSHAKES), control.exceededLimit(host("10.0.0.3")));
    secondClientTicket.release();
    secondClientTicket.release();
    assertEquals(2, control.handshakes());
    assertEquals(Optional.empty(), control.exceededLimit(host("10.0.0.3")));
    assertEquals(1, control.count(AdmissionOutcome.HANDSHAKE_FAILED));
  }

  @Test
  void enforcesConnectionLimitsWhenAHandshakeCompletes() throws Exception {
    AdmissionControl.Ticket first = admit("10.0.0.1");
    AdmissionControl.Ticket second = admit("10.0.0.1");
    assertTrue(first.establish());
    AdmissionControl.Ticket third = admit("10.0.0.1");
    assertTrue(second.establish());
    assertFalse(third.establish(), "a third connection from one address must be refused");
    third.release();
    assertEquals(2, control.connections());
    first.release();
    second.releaseTimedOut();
    assertEquals(0, control.connections());
    assertEquals(0, control.handshakes());
    assertEquals(0, control.count(AdmissionOutcome.HANDSHAKE_TIMED_OUT));
  }

  @Test
  void limitsIpv6ClientsByPrefix() throws Exception {
    admit("2001:db8::1");
    admit("2001:db8::ffff:1");
    assertEquals(
        Optional.of(AdmissionOutcome.TOO_MANY_HANDSHAKES_OF_ADDRESS),
        control.exceededLimit(host("2001:db8::2")));
    assertEquals(Optional.empty(), control.exceededLimit(host("2001:db8:0:1::2")));
  }

  @Test
  void requiresRetryUnderLoad() throws Exception {
    assertFalse(control.underLoad());
    admit("10.0.0.1");
    assertTrue(control.underLoad());
  }

  @Test
  void derivesTheHandshakeLimitFromMemory() {
    ConnectionLimits limits = LIMITS.withHandshakeMemory(10 * ConnectionLimits.HANDSHAKE_BYTES);
    assertEquals(10, limits.handshakes());
    assertEquals(2, limits.handshakesPerAddress());
  }
}
