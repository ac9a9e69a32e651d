package org.vexor.linux.ethtool;

/// The queue counts of an interface (ETHTOOL_GCHANNELS). A combined queue both receives and
/// transmits.
///
/// @param maxReceive maximum number of receive-only queues
/// @param maxTransmit maximum number of transmit-only queues
/// @param maxCombined maximum number of combined queues
/// @param receive receive-only queues in use
/// @param transmit transmit-only queues in use
/// @param combined combined queues in use
public record Channels(
    int maxReceive, int maxTransmit, int maxCombined, int receive, int transmit, int combined) {
  /// Returns the number of queues that receive.
  public int receiveQueues() {
    return receive + combined;
  }

  /// Returns the number of queues that transmit.
  public int transmitQueues() {
    return transmit + combined;
  }
}
