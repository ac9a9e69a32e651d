package org.vexor.localnet;

import org.agrona.concurrent.Agent;

/// Makes the blocks of a run, in the name of whose turn it is, and sends them. One thread; the
/// other methods are for any.
interface Leaders extends Agent {
  @Override
  int doWork();

  /// Lets the first slot begin.
  void start();

  /// Ends the run after the slot that is being made.
  void stop();

  /// Whether what reaches a leader from now on may find no block any more.
  boolean isEnding();

  /// Whether all is sent and nothing will follow.
  boolean isFinished();
}
