package org.vexor.packet.uring;

import org.vexor.packet.Backend;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPortContract;

/// Runs the port contract with io_uring engines over IPv6. The contract's two hosts, near and far,
/// are both this host.
final class UringPacketPortIpv6Test extends PacketPortContract {
  @Override
  protected PacketEngine nearEngine(EngineOptions options) {
    return Uring.engine(options);
  }

  @Override
  protected PacketEngine farEngine(EngineOptions options) {
    return Uring.engine(options);
  }

  @Override
  protected Endpoint nearAddress() {
    return Endpoint.parse("[::1]:0");
  }

  @Override
  protected Endpoint farAddress() {
    return Endpoint.parse("[::1]:0");
  }

  @Override
  protected Backend backend() {
    return Backend.IO_URING;
  }
}
