package org.vexor.packet.frame;

import java.lang.foreign.MemorySegment;
import org.vexor.packet.DropReason;
import org.vexor.packet.PacketPort;
import org.vexor.packet.TrafficCounters;

/// A base class for ports that queue outgoing datagrams in a [SendRing]. Subclasses implement
/// [#flush].
///
/// An IP address is passed as its upper and lower 64 bits: `high` and `low` for the destination,
/// and `fromHigh` and `fromLow` for the source. A source address of 0 selects the default source
/// address.
///
/// Not thread-safe, except for [#isOpen] and [#counters].
public abstract class RingPort implements PacketPort {
  private final SendRing ring;
  private final TrafficCounters counters;
  private final int maxPayloadBytes;
  private final LocalAddressCache replyAddresses;
  private volatile boolean open = true;

  /// Creates a port that never sets the source address of outgoing datagrams. A source address that
  /// is passed to `commit` is ignored.
  ///
  /// @param ring the port's send queue
  /// @param counters the port's counters, which the ring also updates
  protected RingPort(SendRing ring, TrafficCounters counters, int maxPayloadBytes) {
    this(ring, counters, maxPayloadBytes, LocalAddressCache.NONE);
  }

  /// Creates a port whose default source address is the local address that the destination last
  /// sent to, if the cache has it. With [LocalAddressCache#NONE], the port never sets a source
  /// address.
  ///
  /// @param replyAddresses the local address that each recent peer sent to. The subclass fills this
  ///   cache as it receives datagrams
  protected RingPort(
      SendRing ring,
      TrafficCounters counters,
      int maxPayloadBytes,
      LocalAddressCache replyAddresses) {
    this.replyAddresses = replyAddresses;
    this.ring = ring;
    this.counters = counters;
    this.maxPayloadBytes = maxPayloadBytes;
  }

  /// Releases the port's resources. Called once, after the port has been marked as closed.
  protected abstract void release();

  /// Returns the send queue.
  protected final SendRing ring() {
    return ring;
  }

  @Override
  public final int maxPayloadBytes() {
    return maxPayloadBytes;
  }

  @Override
  public final long reserve(int lengthBytes) {
    if (open && ring.lacksMemory(lengthBytes)) {
      int _ = flush();
    }
    return open ? ring.reserve(lengthBytes) : CLOSED;
  }

  @Override
  public final MemorySegment sendSegment() {
    return ring.segment();
  }

  @Override
  public final void commit(int lengthBytes, long high, long low, int port) {
    int entry = replyAddresses.find(high, low, port);
    if (entry == LocalAddressCache.UNKNOWN) {
      ring.commit(lengthBytes, high, low, port);
    } else {
      ring.commit(
          lengthBytes, high, low, port, replyAddresses.high(entry), replyAddresses.low(entry));
    }
  }

  @Override
  public final void commit(
      int lengthBytes, long high, long low, int port, long fromHigh, long fromLow) {
    if ((fromHigh | fromLow) == 0 || replyAddresses == LocalAddressCache.NONE) {
      commit(lengthBytes, high, low, port);
    } else {
      ring.commit(lengthBytes, high, low, port, fromHigh, fromLow);
    }
  }

  @Override
  public final void cancel() {
    ring.cancel();
  }

  @Override
  public final int queued() {
    return ring.size();
  }

  @Override
  public final TrafficCounters counters() {
    return counters;
  }

  @Override
  public final boolean isOpen() {
    return open;
  }

  @Override
  public final void close() {
    if (!open) {
      return;
    }
    int _ = flush();
    open = false;
    if (ring.size() > 0) {
      counters.dropped(DropReason.PORT_CLOSED, ring.size());
      ring.pop(ring.size());
    }
    release();
  }
}
