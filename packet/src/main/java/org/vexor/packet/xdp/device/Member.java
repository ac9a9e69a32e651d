package org.vexor.packet.xdp.device;

import java.util.List;

/// An engine that uses AF_XDP on an [XdpDevice].
///
/// @param queues the receive queues of the engine
/// @param wake wakes the engine's thread
record Member(List<XdpQueue> queues, Runnable wake) {
  Member {
    queues = List.copyOf(queues);
  }

  /// Returns the engine's queues whose ID is below `activeQueueCount`, the interface's current
  /// number of active receive queues.
  List<XdpQueue> activeQueues(int activeQueueCount) {
    return queues.stream().filter(queue -> queue.number() < activeQueueCount).toList();
  }
}
