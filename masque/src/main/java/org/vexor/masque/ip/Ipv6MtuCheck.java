package org.vexor.masque.ip;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.http.UdpFlow;

/// Tracks whether a tunnel's MTU is sufficient for IPv6, which requires 1,280-byte packets (RFC
/// 8200 §5, RFC 9484 §7.2). Confined to the stream's event loop.
public final class Ipv6MtuCheck {
  /// The minimum MTU of IPv6.
  public static final int MIN_MTU_BYTES = 1_280;

  /// The default time to allow for path MTU discovery. The QUIC implementation in `org.vexor.quic`
  /// completes discovery within this time.
  public static final Duration PATH_MTU_TIMEOUT = Duration.ofSeconds(10);

  private final UdpFlow packets;
  private final Duration discoveryTime;
  private final Runnable onChange;
  private boolean isSufficient = true;
  private boolean checkScheduled;

  /// Creates a tracker that initially presumes the MTU to be sufficient.
  ///
  /// @param packets the flow that carries the tunnel's packets
  /// @param discoveryTime the delay between a path change and the check, which allows path MTU
  ///   discovery to complete
  /// @param onChange called when the result of [#isMtuSufficient] changes
  public Ipv6MtuCheck(UdpFlow packets, Duration discoveryTime, Runnable onChange) {
    this.packets = packets;
    this.discoveryTime = discoveryTime;
    this.onChange = onChange;
  }

  /// Schedules a check of the MTU, unless one is already scheduled. Call it when the tunnel opens
  /// or its path changes.
  public void pathChanged() {
    if (!checkScheduled) {
      checkScheduled = true;
      var _ =
          packets.stream()
              .eventLoop()
              .schedule(this::check, discoveryTime.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private void check() {
    checkScheduled = false;
    boolean isSufficientNow = packets.maxPayloadBytes() >= MIN_MTU_BYTES;
    if (packets.isOpen() && isSufficientNow != isSufficient) {
      isSufficient = isSufficientNow;
      onChange.run();
    }
  }

  /// Returns whether the MTU was sufficient for IPv6 at the last check. Before the first check, it
  /// returns true.
  public boolean isMtuSufficient() {
    return isSufficient;
  }
}
