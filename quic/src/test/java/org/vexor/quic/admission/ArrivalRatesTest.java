package org.vexor.quic.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// Tests the rate limits for new handshakes, set to 2 per minute per address and 3 per second in
/// total.
final class ArrivalRatesTest {
  private final AtomicLong nowNs = new AtomicLong();
  private final AdmissionControl control =
      new AdmissionControl(ConnectionLimits.DEFAULT.withRates(2, 3), nowNs::get);

  private static InetAddress address(int lastOctet) throws Exception {
    return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) lastOctet});
  }

  private boolean isAdmitted(int lastOctet) throws Exception {
    var ticket = control.admit(address(lastOctet));
    ticket.ifPresent(AdmissionControl.Ticket::release);
    return ticket.isPresent();
  }

  @Test
  void perAddressLimitResetsAfterAMinute() throws Exception {
    assertTrue(isAdmitted(1));
    assertTrue(isAdmitted(1));
    assertEquals(Optional.of(AdmissionOutcome.TOO_OFTEN), control.exceededLimit(address(1)));
    assertTrue(isAdmitted(2), "other addresses are still admitted");
    nowNs.addAndGet(TimeUnit.MINUTES.toNanos(1));
    assertTrue(isAdmitted(1));
  }

  @Test
  void totalLimitResetsAfterASecond() throws Exception {
    assertTrue(isAdmitted(1) && isAdmitted(2) && isAdmitted(3));
    assertEquals(Optional.of(AdmissionOutcome.TOO_OFTEN), control.exceededLimit(address(4)));
    nowNs.addAndGet(TimeUnit.SECONDS.toNanos(1));
    assertTrue(isAdmitted(4));
  }
}
