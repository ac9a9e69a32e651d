package org.vexor.packet.batch;

import java.util.List;
import org.vexor.packet.Backend;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPortContract;

/// Runs the tests of [PacketPortContract] against [BatchEngine] on IPv4 loopback addresses. "Near"
/// and "far" are the two engines that exchange datagrams.
final class BatchPacketPortTest extends PacketPortContract {
  @Override
  protected PacketEngine nearEngine(EngineOptions options) {
    return new BatchEngine(options);
  }

  @Override
  protected PacketEngine farEngine(EngineOptions options) {
    return new BatchEngine(options);
  }

  @Override
  protected Endpoint nearAddress() {
    return Endpoint.loopback(0);
  }

  @Override
  protected Endpoint farAddress() {
    return Endpoint.loopback(0);
  }

  @Override
  protected List<Endpoint> farAddresses() {
    return List.of(Endpoint.loopback(0), Endpoint.parse("127.0.0.2:0"));
  }

  @Override
  protected Backend backend() {
    return Backend.UDP;
  }
}
