package org.vexor.masque.http;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.EnumMap;
import java.util.Map;

/// Counts the UDP payloads that a tunnel sent, received and dropped. Only one event loop may update
/// the counters, but any thread may read them. The counts never decrease.
public final class FlowCounters {
  private static final VarHandle COUNT = MethodHandles.arrayElementVarHandle(long[].class);
  private static final FlowDrop[] DROP_REASONS = FlowDrop.values();
  // Indexes into `counts`. The drop counts come last, in the order of the FlowDrop constants.
  private static final int SENT = 0;
  private static final int SENT_BYTES = 1;
  private static final int RECEIVED = 2;
  private static final int RECEIVED_BYTES = 3;
  private static final int CAPSULES_SENT = 4;
  private static final int FIRST_DROP_INDEX = 5;

  private final long[] counts = new long[FIRST_DROP_INDEX + DROP_REASONS.length];
  private final FlowCounters[] parents;
  private final boolean isShared;

  /// Creates counters that start at zero.
  ///
  /// @param parents aggregate counters to which every update is also applied; they must be written
  ///   by the same event loop
  public FlowCounters(FlowCounters... parents) {
    this(false, parents.clone());
  }

  private FlowCounters(boolean isShared, FlowCounters[] parents) {
    this.isShared = isShared;
    this.parents = parents;
  }

  /// Creates aggregate counters that any thread may update.
  public static FlowCounters shared() {
    return new FlowCounters(true, new FlowCounters[0]);
  }

  /// Counts a payload that was queued for sending.
  void sent(int bytes, boolean asCapsule) {
    add(SENT, 1);
    add(SENT_BYTES, bytes);
    if (asCapsule) {
      add(CAPSULES_SENT, 1);
    }
  }

  /// Counts a payload that was delivered to the handler.
  void received(int bytes) {
    add(RECEIVED, 1);
    add(RECEIVED_BYTES, bytes);
  }

  /// Counts a dropped payload. Call it on the event loop that updates these counters.
  public void dropped(FlowDrop reason) {
    add(FIRST_DROP_INDEX + reason.ordinal(), 1);
  }

  /// Returns the number of payloads that were queued for sending, as QUIC datagrams or as capsules.
  public long sent() {
    return get(SENT);
  }

  public long sentBytes() {
    return get(SENT_BYTES);
  }

  /// Returns how many of the [#sent()] payloads were sent as capsules.
  public long capsulesSent() {
    return get(CAPSULES_SENT);
  }

  /// Returns the number of received payloads that were delivered to the tunnel's [UdpFlowHandler].
  public long received() {
    return get(RECEIVED);
  }

  public long receivedBytes() {
    return get(RECEIVED_BYTES);
  }

  /// Returns the number of payloads that were dropped for this reason.
  public long total(FlowDrop reason) {
    return get(FIRST_DROP_INDEX + reason.ordinal());
  }

  /// Returns the number of dropped payloads by reason, omitting reasons whose count is zero.
  public Map<FlowDrop, Long> drops() {
    var drops = new EnumMap<FlowDrop, Long>(FlowDrop.class);
    for (FlowDrop reason : DROP_REASONS) {
      long count = total(reason);
      if (count > 0) {
        drops.put(reason, count);
      }
    }
    return drops;
  }

  private void add(int index, long amount) {
    if (isShared) {
      long _ = (long) COUNT.getAndAdd(counts, index, amount);
    } else {
      COUNT.setRelease(counts, index, counts[index] + amount);
    }
    for (FlowCounters parent : parents) {
      parent.add(index, amount);
    }
  }

  private long get(int index) {
    return (long) COUNT.getAcquire(counts, index);
  }
}
