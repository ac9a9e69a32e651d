package org.vexor.serve.simulation;

import org.vexor.serve.stream.SimulatedStreams;

/// A simulated stream subscriber. The simulation reconnects it whenever its connection ends.
interface SimulatedClient {
  boolean isConnected();

  /// Connects and subscribes.
  ///
  /// @param slot the cluster's current slot
  void connect(SimulatedStreams streams, long slot);

  void disconnect();

  /// Runs this client for one simulation step.
  ///
  /// @param isStalled whether the client applies backpressure, so that the node stops sending to it
  void step(boolean isStalled);

  /// Asserts that this client has received every block before `slot` that its subscription covers,
  /// except for blocks that were reported as a gap.
  void checkCaughtUp(long slot);
}
