package org.vexor.node.cli.run;

import java.util.Optional;
import org.vexor.gateway.masque.ProxyUse;
import org.vexor.node.cli.common.MasqueClientStarter;
import org.vexor.node.cli.common.UserException;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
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
record ProxyEnvironment(MasqueClientStarter proxy, StartupMonitor startup)
    implements NodeEnvironment {
  /// Waits until the proxy client has started and returns it. Returns empty if no proxy is enabled.
  Optional<ProxyUse> awaitProxy() throws ConfigException {
    try {
      return proxy.await();
    } catch (UserException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  /// Waits until the proxy client has started, and returns the routes for outgoing traffic. Without
  /// a proxy, all traffic is sent directly.
  Egress routes() throws ConfigException {
    return awaitProxy().map(ProxyUse::egress).orElse(Egress.DIRECT);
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
    return isDirect("tvu") ? SYSTEM.tvuEngine(selection) : engine("tvu", selection.engine());
  }

  @Override
  public PacketEngine engine(String role, EngineOptions options) throws ConfigException {
    if (isDirect(role)) {
      return SYSTEM.engine(role, options);
    }
    if (proxyUsage().hasBoundPorts()) {
      startup.setWaitReason(
          Optional.of("waiting for a bound UDP port of the MASQUE proxy: " + role));
    }
    return routes().engine(role, options);
  }

  /// Whether the node's UDP port for `role`, which names the purpose of the port, uses a local
  /// socket instead of the proxy.
  ///
  /// The `tvu` port, which receives shreds, uses the proxy only if the proxy binds public ports for
  /// the node. The `votor` port, which receives Alpenglow votes, uses it in that case too, and also
  /// if the proxy is required in order to hide the node's address. The `forward` ports, which send
  /// copies of shreds to the addresses given with `--forward`, never use the proxy. All other ports
  /// use it if it is enabled.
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
