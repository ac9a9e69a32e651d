package org.vexor.serve.simulation;

import org.vexor.serve.stream.SimulatedStreams;

/// A simulated subscriber, which reconnects whenever its connection ends.
interface Client {
  boolean isConnected();

  /// Subscribes while the cluster is at a slot.
  void connect(SimulatedStreams streams, long slot);

  void disconnect();

  /// Reads what has arrived, unless it is stalled.
  void step(boolean isStalled);

  /// Checks that it has everything before a slot.
  void checkCaughtUp(long slot);
}
