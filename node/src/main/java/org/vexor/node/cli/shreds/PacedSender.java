package org.vexor.node.cli.shreds;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;

/// Sends datagrams at a constant rate on a [PacketPort], which is a UDP port with a send queue. The
/// port's [PacketEngine] transmits the queue when it is polled with `doWork()`. The sender does
/// this polling itself, so it must run on the thread that owns the engine.
public final class PacedSender {
  /// How long to sleep when no datagram is due or the port accepts none. It is short, so that the
  /// datagrams that become due in this time form only a small burst.
  private static final long SLEEP_NS = 200_000;

  /// How long the port may make no progress before sending is abandoned. The kernel normally
  /// accepts a datagram within microseconds.
  private static final long STALL_TIMEOUT_NS = 5_000_000_000L;

  private static final double NS_PER_SECOND = 1e9;

  private final PacketEngine engine;
  private final PacketPort port;
  private final LongSupplier clockNs;
  private final LongConsumer sleeper;

  /// Creates a sender.
  ///
  /// @param clockNs a monotonic clock in nanoseconds
  /// @param sleeper sleeps for about the given number of nanoseconds
  public PacedSender(
      PacketEngine engine, PacketPort port, LongSupplier clockNs, LongConsumer sleeper) {
    this.engine = engine;
    this.port = port;
    this.clockNs = clockNs;
    this.sleeper = sleeper;
  }

  /// Sends all datagrams, and waits until the port's queue is empty. Returns early if the port
  /// makes no progress for five seconds. The port drops and counts oversized datagrams.
  ///
  /// @param datagramsPerSecond the rate; 0 is unlimited
  /// @return the number of datagrams that were queued on the port or dropped as oversized
  public int send(List<byte[]> datagrams, Endpoint destination, int datagramsPerSecond) {
    long startNs = clockNs.getAsLong();
    long lastProgressNs = startNs;
    int nextIndex = 0;
    while (nextIndex < datagrams.size() || port.queued() > 0) {
      long nowNs = clockNs.getAsLong();
      int dueCount = dueCount(nowNs - startNs, datagramsPerSecond, datagrams.size());
      int firstInBurst = nextIndex;
      while (nextIndex < dueCount && offer(datagrams.get(nextIndex), destination)) {
        nextIndex++;
      }
      int workCount = engine.doWork();
      if (workCount > 0 || nextIndex > firstInBurst) {
        lastProgressNs = nowNs;
      } else if ((nextIndex < dueCount || port.queued() > 0)
          && nowNs - lastProgressNs > STALL_TIMEOUT_NS) {
        return nextIndex;
      }
      if (nextIndex == firstInBurst) {
        sleeper.accept(SLEEP_NS);
      }
    }
    return nextIndex;
  }

  /// Returns how many of the `total` datagrams should have been sent after `elapsedNs`.
  private static int dueCount(long elapsedNs, int datagramsPerSecond, int total) {
    if (datagramsPerSecond == 0) {
      return total;
    }
    return (int) Math.min(total, 1 + elapsedNs / NS_PER_SECOND * datagramsPerSecond);
  }

  /// Queues a datagram on the port. Returns false if the port is full or closed. An oversized
  /// datagram is dropped, and true is returned so that it is not retried.
  private boolean offer(byte[] datagram, Endpoint destination) {
    long offset = port.reserve(datagram.length);
    if (offset == PacketPort.TOO_LARGE) {
      return true;
    }
    if (offset < 0) {
      return false;
    }
    MemorySegment.copy(
        MemorySegment.ofArray(datagram), 0, port.sendSegment(), offset, datagram.length);
    // high() and low() are the upper and lower 64 bits of the destination's 128-bit IP address.
    port.commit(datagram.length, destination.high(), destination.low(), destination.port());
    return true;
  }
}
