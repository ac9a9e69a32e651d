package org.vexor.node.cli.run;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.vexor.gateway.masque.ProxyUse;
import org.vexor.node.cli.options.MasqueClientStarter;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.NodeEnvironment;
import org.vexor.runtime.cluster.ProxyUsage;
import org.vexor.runtime.route.Egress;
import org.vexor.runtime.status.ConfigException;

/// Opens each of a node's UDP ports either locally or through the node's MASQUE proxy, as
/// [#isDirect] decides. It also reports to the [StartupMonitor] what the node is waiting for during
/// start-up.
///
/// @param proxy starts the client of the MASQUE proxy, if a proxy is enabled
/// @param countersByRole the counters of the engines opened so far, except the TVU's
record ProxyEnvironment(
    MasqueClientStarter proxy, StartupMonitor startup, Map<String, TrafficCounters> countersByRole)
    implements NodeEnvironment {
  ProxyEnvironment(MasqueClientStarter proxy, StartupMonitor startup) {
    this(proxy, startup, new ConcurrentSkipListMap<>());
  }

  /// Waits until the proxy client has started, and returns the routes for outgoing traffic. Without
  /// a proxy, all traffic is sent directly.
  Egress routes() throws ConfigException {
    return proxy.await().map(ProxyUse::egress).orElse(Egress.DIRECT);
  }

  @Override
  public ProxyUsage proxyUsage() {
    return proxy.usage();
  }

  @Override
  public void onStartupWait(Optional<String> reason) {
    startup.setWaitReason(reason);
  }

  @Override
  public PacketEngine tvuEngine(Selection selection) throws ConfigException {
    return isDirect("tvu") ? SYSTEM.tvuEngine(selection) : open("tvu", selection.engine());
  }

  @Override
  public PacketEngine engine(String role, EngineOptions options) throws ConfigException {
    PacketEngine engine = open(role, options);
    countersByRole.put(role, engine.counters());
    return engine;
  }

  private PacketEngine open(String role, EngineOptions options) throws ConfigException {
    if (isDirect(role)) {
      return SYSTEM.engine(role, options);
    }
    if (proxyUsage().hasBoundPorts()) {
      startup.setWaitReason(
          Optional.of("waiting for a bound UDP port of the MASQUE proxy: " + role));
    }
    return routes().engine(role, options);
  }

  /// Whether a UDP port of the node is opened locally instead of through the proxy. This depends on
  /// `role`, the purpose of the port:
  ///
  /// - `tvu` (receives shreds): direct unless the proxy binds public ports for the node.
  /// - `votor` (receives Alpenglow votes): direct unless the proxy binds public ports for the node,
  ///   or is required (`--masque-policy require`).
  /// - `forward` (sends copies of shreds to the `--forward` addresses): always direct.
  /// - Any other role: direct unless a proxy is enabled.
  @Override
  public boolean isDirect(String role) {
    ProxyUsage usage = proxyUsage();
    return switch (role) {
      case "tvu" -> !usage.hasBoundPorts();
      case "votor" -> !usage.hasBoundPorts() && !usage.isRequired();
      case "forward" -> true;
      default -> !usage.isAvailable();
    };
  }
}
