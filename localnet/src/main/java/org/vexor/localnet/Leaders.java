package org.vexor.localnet;

import org.agrona.concurrent.Agent;

/// Produces and broadcasts all blocks of a run on behalf of the scheduled leaders. [#doWork] runs
/// on one thread; the control and status methods are thread-safe.
interface Leaders extends Agent {
  @Override
  int doWork();

  /// Starts the first slot.
  void start();

  /// Ends the run after the current slot.
  void stop();

  /// Returns whether a transaction sent now may be too late for any block.
  boolean isEnding();

  /// Returns whether the last block has been sent.
  boolean isFinished();
}
