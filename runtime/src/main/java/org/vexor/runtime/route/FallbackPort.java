package org.vexor.runtime.route;

import java.lang.foreign.MemorySegment;
import java.util.function.LongSupplier;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketPort;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.frame.RingPort;
import org.vexor.packet.frame.SendRing;

/// The port of a [FallbackEngine]. It queues datagrams and chooses their path at the flush. A
/// datagram counts as sent once that path's port accepts it; later drops are counted there.
final class FallbackPort extends RingPort {
  private final Paths paths;
  private final TunnelFallback fallback;
  private final LongSupplier clockNs;

  /// The underlying port of each path.
  record Paths(PacketPort direct, PacketPort tunnel) {}

  FallbackPort(
      EngineOptions options,
      Paths paths,
      TunnelFallback fallback,
      LongSupplier clockNs,
      TrafficCounters counters) {
    super(
        SendRing.allocate(options, counters),
        counters,
        Math.min(paths.direct().maxPayloadBytes(), paths.tunnel().maxPayloadBytes()));
    this.paths = paths;
    this.fallback = fallback;
    this.clockNs = clockNs;
  }

  @Override
  public Endpoint localEndpoint() {
    return paths.direct().localEndpoint();
  }

  @Override
  public int flush() {
    SendRing ring = ring();
    int accepted = 0;
    long nowNs = clockNs.getAsLong();
    boolean isFull = false;
    while (ring.size() > 0 && !isFull) {
      int slot = ring.slot(0);
      boolean isDirect = !fallback.isTunnel();
      PacketPort path = isDirect ? paths.direct() : paths.tunnel();
      long result = transfer(path, slot);
      isFull = result == PacketPort.FULL;
      if (!isFull) {
        if (result >= 0) {
          accepted++;
          counters().sent(ring.length(slot));
          if (isDirect || (fallback.takeProbe(nowNs) && transfer(paths.direct(), slot) >= 0)) {
            fallback.sent(ring.high(slot), ring.low(slot), ring.port(slot), nowNs);
          }
        } else {
          counters().dropped(DropReason.SEND_REFUSED, 1);
        }
        ring.pop(1);
      }
    }
    int _ = paths.direct().flush();
    int _ = paths.tunnel().flush();
    return accepted;
  }

  /// Copies a queued datagram to `path`, and returns the result of its `reserve`.
  private long transfer(PacketPort path, int slot) {
    SendRing ring = ring();
    int length = ring.length(slot);
    long offset = path.reserve(length);
    if (offset == PacketPort.FULL) {
      int _ = path.flush();
      offset = path.reserve(length);
    }
    if (offset >= 0) {
      MemorySegment.copy(ring.segment(), ring.offset(slot), path.sendSegment(), offset, length);
      path.commit(length, ring.high(slot), ring.low(slot), ring.port(slot));
    }
    return offset;
  }

  @Override
  protected void release() {
    paths.direct().close();
    paths.tunnel().close();
  }
}
