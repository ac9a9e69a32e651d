package org.vexor.packet.xdp;

import java.time.Clock;
import java.util.List;
import org.vexor.linux.KernelException;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortException;
import org.vexor.packet.xdp.device.DeviceState;
import org.vexor.packet.xdp.device.OverflowBalance;
import org.vexor.packet.xdp.device.XdpDevice;
import org.vexor.packet.xdp.device.XdpQueue;
import org.vexor.packet.xdp.link.LinkReset;

/// An engine's queues on one device: its interface, or one member of its bond. Confined to the
/// engine's thread, except for the final fields.
final class EngineDevice {
  final XdpDevice device;
  final List<XdpQueue> queues;

  /// The state that the engine has applied.
  DeviceState state;

  /// Joins the device.
  ///
  /// @throws PortException if AF_XDP is unavailable there; nothing stays open then
  EngineDevice(XdpOptions xdp, EngineOptions options, Runnable wake, Clock clock) {
    try {
      queues = MemoryPlan.of(xdp, options).queues(xdp);
    } catch (KernelException e) {
      throw PortException.of("AF_XDP on " + xdp.networkInterface(), e);
    }
    device =
        XdpDevice.joinWithDeferredTimeout(
            xdp.networkInterface(), xdp.mode(), xdp.confirmSeconds(), queues, wake, clock);
    state = device.state();
  }

  /// Takes the device's latest state, and returns whether it is new.
  boolean refresh() {
    DeviceState latest = device.state();
    if (latest.version() == state.version()) {
      return false;
    }
    state = latest;
    return true;
  }

  /// Credits the packets of the engine's kernel sockets to the ring overflow of each device.
  static OverflowBalance.Settlement settleOverflow(
      EngineDevice[] devices, long socketPackets, boolean wereSocketsDrained) {
    long arrived = 0;
    long lost = 0;
    for (EngineDevice each : devices) {
      var settled =
          each.device.overflow().report(each.queues, socketPackets - arrived, wereSocketsDrained);
      arrived += settled.arrived();
      lost += settled.lost();
    }
    return new OverflowBalance.Settlement(arrived, lost);
  }

  /// Leaves the devices one at a time, so that brief resets of a bond's members do not overlap.
  static void leave(List<EngineDevice> devices) {
    for (EngineDevice each : devices.subList(0, devices.size() - 1)) {
      var reset = new LinkReset(each.device.name());
      each.device.leave(each.queues);
      reset.awaitAfterDetach();
    }
    devices.getLast().device.leave(devices.getLast().queues);
  }
}
