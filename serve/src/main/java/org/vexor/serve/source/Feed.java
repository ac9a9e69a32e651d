package org.vexor.serve.source;

import org.vexor.runtime.status.ComponentStatus.State;

/// Brings shreds from one place, on threads of its own, until it is closed.
interface Feed extends AutoCloseable {
  /// How it is.
  ///
  /// @param why where from, or what is wrong
  /// @param action what somebody has to do; empty when nothing
  record Condition(State state, String why, String action) {
    static Condition ready(String why) {
      return new Condition(State.READY, why, "");
    }
  }

  /// Any thread.
  Condition condition();

  /// Datagrams lost before this feed could read them. Thread-safe.
  default long droppedByKernel() {
    return 0;
  }

  @Override
  void close();
}
