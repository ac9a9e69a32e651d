package org.vexor.serve.source;

import org.vexor.packet.TrafficCounters;
import org.vexor.runtime.status.ComponentStatus.State;

/// Supplies shreds from one source, on its own threads, until it is closed.
interface ShredFeed extends AutoCloseable {
  /// A feed's status.
  ///
  /// @param description where the shreds come from, or what the problem is
  /// @param action what the operator should do; empty if nothing
  record Condition(State state, String description, String action) {
    static Condition ready(String description) {
      return new Condition(State.READY, description, "");
    }
  }

  /// The feed's current status. Thread-safe.
  Condition condition();

  /// What the operator should do if the feed delivers no valid shreds. Thread-safe.
  String silenceAction();

  /// The datagrams that the feed has read or lost. Thread-safe.
  TrafficCounters counters();

  /// The number of datagrams that were dropped before this feed could read them. Thread-safe.
  default long droppedByKernel() {
    return 0;
  }

  @Override
  void close();
}
