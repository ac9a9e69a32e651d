package org.vexor.runtime.health;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;

/// Estimates how long shreds wait in the rings, sockets and queues before they are verified.
///
/// AF_XDP has no receive timestamps, so the estimate comes from the slots. Nothing waits when every
/// stage is idle. From then on, the delay grows by the elapsed time, less the duration of the slots
/// that the node has advanced. If the cluster halts, the stages become idle, so that is no delay.
///
/// One thread calls [#watch] and then [#tick]; the accessors are thread-safe.
public final class QueueDelay {
  /// More than the buffers hold. It bounds the error while a flood never lets a stage become idle.
  private static final double MAX_QUEUED_PACKETS = 1 << 18;

  /// The slot time is a moving average over about this many ticks without a delay.
  private static final int AVERAGED_TICKS = 64;

  private static final long MAX_IDLE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /// More slots per tick are a jump, such as after an outage.
  private static final long MAX_SLOTS_PER_TICK = 32;

  private final LongSupplier clockNs;
  private final LongSupplier newestSlot;
  private final LongSupplier packets;
  private final LongSupplier nominalSlotNs;
  private final List<AtomicLong> idleTimesNs = new ArrayList<>();
  private long tickNs;
  private long slotAtTick = -1;
  private long packetsAtTick;
  private double measuredNs;
  private double measuredSlots;
  private volatile long delayNs;
  private volatile long arrivingSlot = -1;

  /// @param newestSlot supplies the slot of the newest verified shred, or -1
  /// @param packets supplies the number of packets that were read
  /// @param nominalSlotNs supplies the slot time for a node that has never kept up to measure it
  public QueueDelay(
      LongSupplier clockNs,
      LongSupplier newestSlot,
      LongSupplier packets,
      LongSupplier nominalSlotNs) {
    this.nominalSlotNs = nominalSlotNs;
    this.clockNs = clockNs;
    this.newestSlot = newestSlot;
    this.packets = packets;
    tickNs = clockNs.getAsLong();
  }

  /// Returns an agent that runs a stage of the receiver, and records when it is idle.
  public Agent watch(Agent stage) {
    var idleNs = new AtomicLong(clockNs.getAsLong());
    idleTimesNs.add(idleNs);
    return new Agent() {
      @Override
      public int doWork() throws Exception {
        int work = stage.doWork();
        if (work == 0) {
          idleNs.setOpaque(clockNs.getAsLong());
        }
        return work;
      }

      @Override
      public String roleName() {
        return stage.roleName();
      }

      @Override
      public void onClose() {
        stage.onClose();
      }
    };
  }

  /// Updates the estimate. Call it about once a second.
  public void tick() {
    long nowNs = clockNs.getAsLong();
    long slot = newestSlot.getAsLong();
    long packetsNow = packets.getAsLong();
    if (slotAtTick >= 0) {
      update(nowNs, slot - slotAtTick, packetsNow - packetsAtTick);
      arrivingSlot = slot + (long) (delayNs / slotNs());
    }
    tickNs = nowNs;
    slotAtTick = slot;
    packetsAtTick = packetsNow;
  }

  private void update(long nowNs, long slots, long packetsRead) {
    long elapsedNs = nowNs - tickNs;
    long busyNs = 0;
    for (AtomicLong idleNs : idleTimesNs) {
      busyNs = Math.max(busyNs, nowNs - idleNs.getOpaque());
    }
    boolean wasCurrent = Math.max(busyNs, delayNs) <= MAX_IDLE_INTERVAL_NS;
    if (wasCurrent && slots > 0 && slots <= MAX_SLOTS_PER_TICK) {
      measuredNs += elapsedNs - measuredNs / AVERAGED_TICKS;
      measuredSlots += slots - measuredSlots / AVERAGED_TICKS;
    }
    double fullQueueNs = elapsedNs * MAX_QUEUED_PACKETS / Math.max(1, packetsRead);
    double maxNs = Math.min((double) busyNs, fullQueueNs);
    delayNs = (long) Math.clamp(delayNs + elapsedNs - slots * slotNs(), 0, maxNs);
  }

  private double slotNs() {
    return (measuredNs + (double) nominalSlotNs.getAsLong()) / (measuredSlots + 1);
  }

  public long delayNs() {
    return delayNs;
  }

  /// Returns the slot whose shreds were entering the queues at the last tick, or -1.
  public long arrivingSlot() {
    return arrivingSlot;
  }
}
