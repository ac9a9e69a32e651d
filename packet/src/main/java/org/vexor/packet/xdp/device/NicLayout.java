package org.vexor.packet.xdp.device;

import java.util.List;
import java.util.Optional;
import org.vexor.linux.KernelException;
import org.vexor.linux.ethtool.Channels;
import org.vexor.linux.ethtool.Ethtool;
import org.vexor.linux.ethtool.Rings;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkReader;

/// The properties of a NIC that determine how much packet memory an AF_XDP engine needs.
///
/// @param queues the number of receive queues that are active once the XDP program is attached
/// @param ringEntries the number of descriptors in each hardware receive ring
public record NicLayout(int queues, int ringEntries) {
  /// The receive ring size to assume if the driver does not report one.
  private static final int ASSUMED_RING_ENTRIES = 1024;

  /// Queries the driver in the calling thread's network namespace. If the query fails, this returns
  /// a layout with one queue and the assumed ring size. A missing interface is reported later, by
  /// [XdpDevice#joinWithDeferredTimeout].
  public static NicLayout read(String interfaceName) {
    try (Ethtool ethtool = Ethtool.open()) {
      Optional<Channels> channels = ethtool.channels(interfaceName);
      int queues =
          Math.max(
              1,
              channels
                  .map(Channels::receiveQueues)
                  .filter(count -> count > 0)
                  .orElseGet(() -> allocatedQueues(interfaceName)));
      if (channels.isPresent() && ModePolicy.driver(interfaceName).equals("virtio_net")) {
        // virtnet_xdp_set activates spare queues when a program is attached.
        queues = Math.max(queues, channels.get().maxCombined());
      }
      return new NicLayout(
          queues, ethtool.rings(interfaceName).map(Rings::receive).orElse(ASSUMED_RING_ENTRIES));
    } catch (KernelException _) {
      return new NicLayout(1, ASSUMED_RING_ENTRIES);
    }
  }

  private static int allocatedQueues(String interfaceName) {
    return NetworkReader.readOnce().link(interfaceName).map(Link::rxQueues).orElse(1);
  }

  /// Returns how many of the queues in `queueIds` are active once the XDP program is attached, but
  /// at least 1.
  public int inUse(List<Integer> queueIds) {
    return (int) Math.max(1, queueIds.stream().filter(queueId -> queueId < queues).count());
  }

  /// Returns the number of frames per queue that must stay with the driver. In zero-copy mode the
  /// driver receives all packets into the engine's frames, so without this reserve the host's other
  /// traffic could stop. The reserve is one hardware ring, plus a margin for redirected packets
  /// that are not yet visible on the socket's RX ring. The other modes need no reserve.
  public int hostFrames(DeviceMode mode) {
    return mode == DeviceMode.ZERO_COPY ? ringEntries + QueueSession.UNPUBLISHED : 0;
  }
}
