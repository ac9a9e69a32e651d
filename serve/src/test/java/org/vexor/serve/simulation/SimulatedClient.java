package org.vexor.serve.simulation;

import java.util.Optional;

/// A stream subscriber that checks what it receives. The test reconnects it whenever its connection
/// ends.
interface SimulatedClient {
  boolean isConnected();

  /// Connects and subscribes.
  void connect(StreamTransport transport);

  void disconnect();

  /// Processes the responses that have arrived.
  ///
  /// @param isStalled whether the client applies backpressure, so that the node stops sending to it
  void step(boolean isStalled);

  /// Describes the first block before `slot` that the subscription covers, and that this client has
  /// received neither as data nor as a gap. Empty if the client has caught up.
  Optional<String> backlog(long slot);
}
