package org.vexor.masque.ip;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.http.UdpFlow;

/// Tracks whether a tunnel's MTU is sufficient for IPv6, which requires 1,280-byte packets (RFC
/// 8200 §5, RFC 9484 §7.2). Confined to the stream's event loop.
public final class Ipv6Room {
  /// The minimum MTU of IPv6.
  public static final int LEAST_BYTES = 1_280;

  /// The time that path MTU discovery takes in Vexor's QUIC.
  public static final Duration PATH_KNOWN = Duration.ofSeconds(10);

  private final UdpFlow packets;
  private final Duration discoveryTime;
  private final Runnable changed;
  private boolean fits = true;
  private boolean checkScheduled;

  /// @param discoveryTime the time allowed for MTU discovery on a new path, which is presumed
  ///   sufficient until then
  /// @param changed called when the result changes
  public Ipv6Room(UdpFlow packets, Duration discoveryTime, Runnable changed) {
    this.packets = packets;
    this.discoveryTime = discoveryTime;
    this.changed = changed;
  }

  /// Schedules a check; call it when the tunnel opens or its path changes.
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
    boolean now = packets.maxPayloadBytes() >= LEAST_BYTES;
    if (packets.isOpen() && now != fits) {
      fits = now;
      changed.run();
    }
  }

  public boolean isThere() {
    return fits;
  }
}
