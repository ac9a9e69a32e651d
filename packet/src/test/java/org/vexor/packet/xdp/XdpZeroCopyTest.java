package org.vexor.packet.xdp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.vexor.packet.Backend;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PacketPortContract;
import org.vexor.packet.PortOptions;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.QueueChoice;
import org.vexor.packet.select.Selection;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.NetworkNamespace;

/// Runs the port contract with AF_XDP in zero-copy mode. It needs a NIC that is cabled to a second
/// one in another network namespace: `-Dvexor.nic=INTERFACE,ADDRESS,PEER_NAMESPACE,PEER_ADDRESS`.
/// Attaching the XDP program resets the NIC.
///
/// The contract's far engine uses AF_XDP on INTERFACE, and its near engine uses kernel sockets in
/// PEER_NAMESPACE.
@EnabledIfSystemProperty(
    named = "vexor.nic",
    matches = ".+",
    disabledReason = "needs a NIC with zero-copy")
final class XdpZeroCopyTest extends PacketPortContract {

  private final String[] nicProperties = System.getProperty("vexor.nic", "").split(",", -1);
  private final Path peerNamespace = Path.of("/run/netns", nicProperties[2]);

  @Override
  protected PacketEngine nearEngine(EngineOptions options) {
    try (var _ = NetworkNamespace.enter(peerNamespace)) {
      return new NamespacedEngine(new BatchEngine(options), peerNamespace);
    }
  }

  @Override
  protected PacketEngine farEngine(EngineOptions options) {
    PacketEngine engine =
        PacketEngines.open(
            Selection.automatic(farAddress())
                .withPreference(BackendPreference.AF_XDP)
                .withInterface(nicProperties[0])
                .withXdpMode(DeviceMode.ZERO_COPY)
                .withQueues(new QueueChoice.All())
                .withEngine(options));
    awaitLink(engine, options);
    assertEquals("native, zero-copy", engine.report().mode());
    return engine;
  }

  /// Waits until the NIC has come back from its reset, and a datagram arrives through AF_XDP.
  private void awaitLink(PacketEngine engine, EngineOptions options) {
    try (PacketEngine senderEngine = nearEngine(options);
        PacketPort receiverPort = engine.open(PortOptions.bind(farAddress()), (_, _) -> {})) {
      Await.drive(
          () -> engine.report().toText(),
          () ->
              receiverPort.counters().received() != XdpLab.socketCounters(receiverPort).received()
                  && engine.report().backend() == Backend.AF_XDP,
          () -> {
            // Use a new source port each time, because RSS may direct a flow to a queue that has no
            // AF_XDP socket.
            try (PacketPort senderPort =
                senderEngine.open(PortOptions.bind(nearAddress()), (_, _) -> {})) {
              XdpLab.send(senderPort, "probe", receiverPort.localEndpoint());
            }
            engine.await(200_000_000);
            int _ = engine.doWork();
          });
    }
  }

  @Override
  protected Endpoint nearAddress() {
    return XdpLab.endpoint(nicProperties[3], 0);
  }

  @Override
  protected Endpoint farAddress() {
    return XdpLab.endpoint(nicProperties[1], 0);
  }

  @Override
  protected Backend backend() {
    return Backend.AF_XDP;
  }
}
