package org.vexor.packet.xdp;

import java.nio.file.Path;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.ForwardingEngine;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.testkit.net.NetworkNamespace;

/// A decorator that opens ports in another network namespace.
final class NamespacedEngine extends ForwardingEngine {
  private final Path namespace;

  NamespacedEngine(PacketEngine engine, Path namespace) {
    super(engine);
    this.namespace = namespace;
  }

  @Override
  public PacketPort open(PortOptions options, DatagramHandler handler) {
    try (var _ = NetworkNamespace.enter(namespace)) {
      return super.open(options, handler);
    }
  }
}
