package org.vexor.runtime.sending;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Supplier;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.route.Egress;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.tvu.IdleMode;
import org.vexor.tpu.SendPathWarmUp;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.send.LeaderPaths;

/// QUIC connections to the leaders, on an event loop that the node's supervisor watches.
final class QuicTransport implements SendingService.Transport {
  private final SendingService.Routes routes;
  private Optional<PortLoops> loops = Optional.empty();
  private Optional<LeaderPaths> paths = Optional.empty();

  QuicTransport(SendingService.Routes routes) {
    this.routes = routes;
  }

  @Override
  public SendTransactionService.SenderFactory open(NodeContext node) throws ConfigException {
    Egress egress = routes.get();
    Supplier<PacketEngine> engine = () -> PacketEngines.local(EngineOptions.DEFAULT);
    PortLoops started =
        node.idleMode() == IdleMode.SPIN
            ? PortLoops.startBusyPolling("tpu-client", 1, engine)
            : PortLoops.start("tpu-client", 1, engine);
    node.addWarmUp(SendPathWarmUp::run);
    loops = Optional.of(started);
    LeaderPaths opened =
        node.openDynamicPort("TPU client", port -> bind(node, egress, started, port));
    paths = Optional.of(opened);
    node.supervisor().watch("tpu-client", started.executor());
    return SendTransactionService.SenderFactory.quic(opened);
  }

  private static LeaderPaths bind(NodeContext node, Egress egress, PortLoops loops, int port) {
    InetSocketAddress local = node.bindAddress().withPort(port).toSocketAddress();
    try {
      return egress.leaders(loops, local, 1, node.identity()).paths();
    } catch (IllegalStateException e) {
      throw new PortException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public void close() {
    paths.ifPresent(LeaderPaths::close);
    loops.ifPresent(PortLoops::close);
  }
}
