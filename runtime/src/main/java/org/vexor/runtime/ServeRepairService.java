package org.vexor.runtime;

import java.util.function.IntFunction;
import org.vexor.base.Metrics;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.RejectedSources;
import org.vexor.runtime.status.Row;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.turbine.repair.RepairServer;
import org.vexor.turbine.store.StoreContent;
import org.vexor.turbine.tvu.TvuReceiver;

/// Answers peers' repair requests from the ledger.
final class ServeRepairService extends ReportingService {
  private final StoreContent ledger;

  ServeRepairService(NodeContext node, StoreContent ledger, TvuReceiver receiver)
      throws ConfigException {
    this.ledger = ledger;
    PacketEngine engine = node.environment().engine("serve-repair", EngineOptions.ETHERNET);
    RepairServer server;
    try {
      server = bind(node, engine, receiver.port().localEndpoint());
    } catch (PortException e) {
      engine.close();
      throw new ConfigException(
          "--serve-repair-port " + node.config.serveRepairPort.orElse(0) + ": " + e.getMessage(),
          e);
    }
    node.supervisor().addDiskWorker(Worker.onEngine(server, engine, () -> Worker.MAX_IDLE_NS));
    node.advertise(SocketKey.SERVE_REPAIR, server.port()::localEndpoint);
    var shed = new RecentDrops(server::shed, server::responsesSent);
    node.supervisor().everySecond(shed::sample);
    String action =
        "peers exceed a rate limit, or the ledger's disk is too slow for their requests;"
            + " --no-serve-repair turns the service off";
    rows.add(() -> row(server).problem("; ", shed.problem(action)).toList());
  }

  private RepairServer bind(NodeContext node, PacketEngine engine, Endpoint tvu) {
    IntFunction<RepairServer> onPort = port -> open(node, engine, tvu.withPort(port));
    if (node.config.serveRepairPort.isPresent()) {
      return onPort.apply(node.config.serveRepairPort.get());
    }
    int afterTvu = (tvu.port() + 1) & 0xffff;
    if (node.config.ports.range().isPresent() || node.reservedPorts(tvu).contains(afterTvu)) {
      return node.openDynamicPort("serve_repair", onPort);
    }
    try {
      return onPort.apply(afterTvu);
    } catch (PortException e) {
      return node.openDynamicPort("serve_repair", onPort);
    }
  }

  private RepairServer open(NodeContext node, PacketEngine engine, Endpoint bind) {
    NodeEnvironment host = node.environment();
    return new RepairServer(
        new RepairServer.Wiring(
            engine,
            PortOptions.bind(bind),
            new Ed25519Signer(node.identity()),
            host.verifier(),
            ledger,
            node.stakes()::current,
            host::nanoTime,
            host::currentTimeMillis));
  }

  private static Row row(RepairServer server) {
    var metrics = new Metrics();
    metrics.counter("asked", "Repair requests received", server.requestsServed());
    metrics.counter("answered", "Responses sent", server.responsesSent());
    metrics.counter("refused", "Invalid or unsigned requests", server.refused());
    metrics.counter(
        "shed",
        "Packets dropped at a rate limit or at the time limit for ledger reads",
        server.shed());
    return Row.named("serve-repair")
        .reason("at " + server.port().localEndpoint())
        .measured(
            "%,d requests, %,d responses".formatted(server.requestsServed(), server.responsesSent())
                + RejectedSources.suffix(server::topRejectedSources),
            metrics);
  }
}
