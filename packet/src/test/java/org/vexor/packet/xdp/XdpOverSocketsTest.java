package org.vexor.packet.xdp;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.socket.SocketEngineContract;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Runs the socket engine contract against an AF_XDP engine. The ports are bound to the loopback
/// address, so all traffic uses kernel sockets.
@RequiresRoot
final class XdpOverSocketsTest extends SocketEngineContract {
  private final VirtualHosts hosts =
      VirtualHosts.create("packet-xdp", VirtualHosts.Options.standard().withQueues(2));

  /// The number of engines created. They alternate between the two queues, because a test may have
  /// two engines open, and engines cannot share a queue.
  private int engineCount;

  /// Removes the hosts. It is an extension rather than an `@AfterEach` method, because it must run
  /// after the engines are closed.
  @RegisterExtension final AfterEachCallback hostCleanup = _ -> hosts.close();

  @Override
  protected PacketEngine engine(EngineOptions options) {
    try (var _ = NetworkNamespace.enter(hosts.left().path())) {
      XdpOptions xdp =
          XdpOptions.on("v0")
              .withMode(DeviceMode.NATIVE)
              .withQueues(java.util.List.of(engineCount++ % 2))
              .withRings(64, 64, 64);
      PacketEngine engine = XdpEngine.open(xdp, new BatchEngine(options), options);
      return new NamespacedEngine(engine, hosts.left().path());
    }
  }
}
