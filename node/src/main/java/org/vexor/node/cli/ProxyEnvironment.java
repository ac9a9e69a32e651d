package org.vexor.node.cli;

import java.util.Optional;
import org.vexor.gateway.masque.ProxyUse;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.NodeEnvironment;
import org.vexor.runtime.route.Egress;
import org.vexor.runtime.status.ConfigException;

/// Routes a node's ports through its MASQUE proxy, if it has one.
record ProxyEnvironment(ProxyStart proxy) implements NodeEnvironment {
  /// Waits until the proxy's client has started.
  Optional<ProxyUse> use() throws ConfigException {
    try {
      return proxy.await();
    } catch (UserException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  Egress routes() throws ConfigException {
    return use().map(ProxyUse::way).orElse(Egress.DIRECT);
  }

  @Override
  public PacketEngine tvuEngine(Selection selection) throws ConfigException {
    return proxy.isBound()
        ? routes().engine("tvu", selection.engine())
        : SYSTEM.tvuEngine(selection);
  }

  @Override
  public PacketEngine engine(String role, EngineOptions options) throws ConfigException {
    boolean isDirect = role.equals("forward") || (role.equals("votor") && !proxy.isBound());
    return isDirect ? SYSTEM.engine(role, options) : routes().engine(role, options);
  }

  @Override
  public boolean isDirect(String role) throws ConfigException {
    return switch (role) {
      case "tvu" -> !proxy.isBound();
      case "forward" -> true;
      default -> use().isEmpty();
    };
  }
}
