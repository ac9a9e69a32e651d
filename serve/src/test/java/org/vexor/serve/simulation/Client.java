package org.vexor.serve.simulation;

import org.vexor.serve.stream.SimulatedStreams;

/// A simulated stream subscriber. The simulation reconnects it whenever its connection ends.
interface Client {
  boolean isConnected();

  /// Connects and subscribes.
  ///
  /// @param slot the cluster's current slot
  void connect(SimulatedStreams streams, long slot);

  void disconnect();

  /// Reads what has arrived, unless `isStalled` is true.
  void step(boolean isStalled);

  /// Asserts that this client has received every block before `slot`, or a gap in its place.
  void checkCaughtUp(long slot);
}
