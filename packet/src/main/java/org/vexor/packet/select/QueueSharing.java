package org.vexor.packet.select;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.vexor.packet.PortException;
import org.vexor.packet.probe.DeviceFacts;
import org.vexor.packet.xdp.device.ChecksumPolicy;

/// Resolves [QueueChoice.Auto]. Datagrams on the queues that are left out arrive through the kernel
/// socket.
final class QueueSharing {
  /// From this many queues on, a physical NIC keeps queue 0 free even if no validator is found.
  private static final int MANY_QUEUES = 4;

  private static final String OVERRIDE =
      "use another --interface, or --queues all if the validator does not use XDP on this one";

  private QueueSharing() {}

  static List<Integer> available(List<Integer> all, DeviceFacts device) {
    // A container's interface is not the one that the host's validator uses.
    boolean isPrivate = device.link().kind().equals("veth") || device.link().isLoopback();
    return available(
        all,
        device.receiveQueues(),
        device.takenQueues(),
        ChecksumPolicy.verifies(device.driverName()),
        isPrivate ? Optional.empty() : LocalValidator.find(Path.of("/")));
  }

  /// @throws PortException when the validator needs the whole interface
  static List<Integer> available(
      List<Integer> all,
      int inUse,
      List<Integer> taken,
      boolean isPhysical,
      Optional<LocalValidator> validator) {
    if (validator.isPresent() && (validator.get().needsProgram() || inUse <= 1)) {
      throw new PortException(
          "a validator on this host (%s) needs the interface's only %s"
              .formatted(
                  validator.get().evidence(),
                  validator.get().needsProgram() ? "XDP hook" : "queue"),
          OVERRIDE);
    }
    int first = validator.isPresent() || (isPhysical && inUse >= MANY_QUEUES) ? 1 : 0;
    List<Integer> allowed = all.subList(first, all.size());
    List<Integer> free = allowed.stream().filter(queue -> !taken.contains(queue)).toList();
    // With none free, binding reports the conflict.
    return free.isEmpty() || free.getFirst() >= inUse ? allowed : free;
  }
}
