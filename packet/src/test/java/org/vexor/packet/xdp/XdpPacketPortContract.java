package org.vexor.packet.xdp;

import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.vexor.packet.Backend;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPortContract;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.socket.SocketEngine;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Runs the port contract with AF_XDP at both ends of a veth pair (`v0`) between two virtual hosts.
/// The contract's near engine runs on the left host, and its far engine on the right host.
@RequiresRoot
abstract class XdpPacketPortContract extends PacketPortContract {
  private final VirtualHosts hosts = VirtualHosts.create("packet-xdp");
  private final DeviceMode mode;
  private final boolean ipv6;

  XdpPacketPortContract(DeviceMode mode, boolean ipv6) {
    hosts.right().ip("addr", "add", "10.77.0.22/24", "dev", "v0");
    hosts.right().ip("-6", "addr", "add", "fd77::22/64", "dev", "v0", "nodad");
    this.mode = mode;
    this.ipv6 = ipv6;
  }

  /// Removes the hosts. It is an extension rather than an `@AfterEach` method, because it must run
  /// after the superclass has closed its engines.
  @RegisterExtension final AfterEachCallback hostCleanup = _ -> hosts.close();

  @Override
  protected PacketEngine nearEngine(EngineOptions options) {
    return engine(hosts.left(), options);
  }

  @Override
  protected PacketEngine farEngine(EngineOptions options) {
    return engine(hosts.right(), options);
  }

  private PacketEngine engine(VirtualHosts.Host host, EngineOptions options) {
    try (var _ = NetworkNamespace.enter(host.path())) {
      XdpOptions xdp = XdpOptions.on(host.interfaceName()).withMode(mode).withRings(64, 64, 64);
      PacketEngine engine = XdpEngine.open(xdp, socketEngine(options), options);
      return new NamespacedEngine(engine, host.path());
    }
  }

  /// Creates the underlying socket engine.
  SocketEngine socketEngine(EngineOptions options) {
    return new BatchEngine(options);
  }

  @Override
  protected Endpoint nearAddress() {
    return address(hosts.left());
  }

  @Override
  protected Endpoint farAddress() {
    return address(hosts.right());
  }

  @Override
  protected List<Endpoint> farAddresses() {
    Endpoint second = Endpoint.parse(ipv6 ? "[fd77::22]:0" : "10.77.0.22:0");
    return List.of(farAddress(), second);
  }

  private Endpoint address(VirtualHosts.Host host) {
    return Endpoint.parse(ipv6 ? "[" + host.ipv6() + "]:0" : host.ipv4() + ":0");
  }

  @Override
  protected Backend backend() {
    return Backend.AF_XDP;
  }
}
