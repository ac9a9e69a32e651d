package org.vexor.packet.xdp.device;

import org.vexor.linux.KernelException;
import org.vexor.linux.ethtool.Channels;
import org.vexor.linux.ethtool.Ethtool;
import org.vexor.linux.netlink.Link;

/// Queries the number of active receive queues of an interface through ethtool. Netlink reports
/// only the maximum, for example 128 for the ena driver and one per CPU for veth.
///
/// An instance uses the network namespace of the thread that created it. It is used only by the
/// [DeviceSupervisor].
final class QueueCount implements AutoCloseable {
  private final Ethtool ethtool = Ethtool.open();

  /// Returns the number of active receive queues, or the interface's maximum if the driver does not
  /// report that number.
  int of(Link link) {
    try {
      return ethtool
          .channels(link.name())
          .map(Channels::receiveQueues)
          .filter(count -> count > 0)
          .orElse(Math.max(1, link.rxQueues()));
    } catch (KernelException e) {
      // The driver cannot be queried, for example because permission is denied.
      return Math.max(1, link.rxQueues());
    }
  }

  @Override
  public void close() {
    ethtool.close();
  }
}
