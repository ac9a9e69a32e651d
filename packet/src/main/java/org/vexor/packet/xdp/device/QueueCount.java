package org.vexor.packet.xdp.device;

import org.vexor.linux.KernelException;
import org.vexor.linux.ethtool.Channels;
import org.vexor.linux.ethtool.Ethtool;
import org.vexor.linux.netlink.Link;

/// Queries the number of active receive queues of an interface. Netlink reports only the maximum:
/// 128 for ena, one per CPU for veth.
///
/// It uses the network namespace of the thread that created it. Supervisor only.
final class QueueCount implements AutoCloseable {
  private final Ethtool ethtool = Ethtool.open();

  /// Returns the driver's channel count, or the maximum if the driver does not report one.
  int of(Link link) {
    try {
      return ethtool
          .channels(link.name())
          .map(Channels::receiveQueues)
          .filter(count -> count > 0)
          .orElse(Math.max(1, link.rxQueues()));
    } catch (KernelException e) {
      // For example, permission denied.
      return Math.max(1, link.rxQueues());
    }
  }

  @Override
  public void close() {
    ethtool.close();
  }
}
