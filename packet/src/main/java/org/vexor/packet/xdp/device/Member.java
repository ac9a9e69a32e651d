package org.vexor.packet.xdp.device;

import java.util.List;

/// An engine that uses a device.
///
/// @param wake wakes the engine's thread
record Member(List<XdpQueue> queues, Runnable wake) {
  Member {
    queues = List.copyOf(queues);
  }

  /// Returns its queues with an ID below `activeQueues`. The number of active queues can change.
  List<XdpQueue> activeQueues(int activeQueues) {
    return queues.stream().filter(queue -> queue.number() < activeQueues).toList();
  }
}
