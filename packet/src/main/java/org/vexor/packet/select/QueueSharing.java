package org.vexor.packet.select;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.vexor.packet.OptionName;
import org.vexor.packet.PortException;
import org.vexor.packet.probe.DeviceFacts;
import org.vexor.packet.xdp.device.ChecksumPolicy;

/// Selects the receive queues for [QueueChoice.Auto], so that AF_XDP can share a NIC with a Solana
/// validator and other programs. A validator that uses AF_XDP is assumed to need queue 0, and some
/// also attach their own XDP program, of which an interface can have only one. Datagrams on the
/// queues that are left out arrive through the kernel socket.
final class QueueSharing {
  /// On a physical NIC with at least this many queues, queue 0 is left free for a validator even if
  /// none is found.
  private static final int MIN_QUEUES_TO_RESERVE_ONE = 4;

  private QueueSharing() {}

  /// Returns the queues among `allQueues` that Vexor may use on this device.
  ///
  /// @throws PortException if a validator needs the interface's XDP hook or its only queue
  static List<Integer> available(List<Integer> allQueues, DeviceFacts device) {
    // A validator on the host does not use a container's veth or the loopback interface.
    boolean isVirtual = device.link().kind().equals("veth") || device.link().isLoopback();
    // ChecksumPolicy.verifies is true for the known drivers of physical NICs, so it also identifies
    // such a NIC.
    boolean isPhysical = ChecksumPolicy.verifies(device.driverName());
    return available(
        allQueues,
        device.receiveQueues(),
        device.takenQueues(),
        isPhysical,
        isVirtual ? Optional.empty() : LocalValidator.find(Path.of("/")));
  }

  /// Returns the queues among `allQueues` that Vexor may use.
  ///
  /// @param allQueues the IDs of all queues, in ascending order from 0
  /// @param activeQueueCount the number of active receive queues
  /// @param boundQueues the queues to which another AF_XDP socket is bound
  /// @param isPhysical whether the device has a known hardware driver
  /// @param validator the validator that was found on this host, if any
  /// @throws PortException if the validator needs the interface's XDP hook or its only queue
  static List<Integer> available(
      List<Integer> allQueues,
      int activeQueueCount,
      List<Integer> boundQueues,
      boolean isPhysical,
      Optional<LocalValidator> validator) {
    if (validator.isPresent() && (validator.get().needsProgram() || activeQueueCount <= 1)) {
      throw new PortException(
          "a validator on this host (%s) needs the interface's only %s"
              .formatted(
                  validator.get().evidence(),
                  validator.get().needsProgram() ? "XDP hook" : "queue"),
          "select another interface with %s, or use %s if the validator does not use XDP on this one"
              .formatted(OptionName.INTERFACE, OptionName.ALL_QUEUES));
    }
    int firstAllowedQueue =
        validator.isPresent() || (isPhysical && activeQueueCount >= MIN_QUEUES_TO_RESERVE_ONE)
            ? 1
            : 0;
    List<Integer> allowed = allQueues.subList(firstAllowedQueue, allQueues.size());
    List<Integer> free = allowed.stream().filter(queue -> !boundQueues.contains(queue)).toList();
    // If every allowed queue that is active is already bound, return the bound queues too, so that
    // binding them fails and reports the conflict.
    return free.isEmpty() || free.getFirst() >= activeQueueCount ? allowed : free;
  }
}
