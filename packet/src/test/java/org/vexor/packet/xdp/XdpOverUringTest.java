package org.vexor.packet.xdp;

import org.vexor.packet.EngineOptions;
import org.vexor.packet.socket.SocketEngine;
import org.vexor.packet.uring.UringEngine;
import org.vexor.packet.xdp.device.DeviceMode;

/// Runs the port contract with AF_XDP engines whose fallback kernel sockets use io_uring.
final class XdpOverUringTest extends XdpPacketPortContract {
  XdpOverUringTest() {
    super(DeviceMode.NATIVE, /* ipv6= */ false);
  }

  @Override
  SocketEngine socketEngine(EngineOptions options) {
    return new UringEngine(options);
  }
}
