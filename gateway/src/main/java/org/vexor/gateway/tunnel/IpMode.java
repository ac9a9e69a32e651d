package org.vexor.gateway.tunnel;

import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.vexor.base.Metrics;
import org.vexor.gateway.ip.BypassResolver;
import org.vexor.gateway.ip.IpInterface;
import org.vexor.gateway.ip.KillSwitch;
import org.vexor.gateway.ip.RouteOptions;
import org.vexor.gateway.masque.ProxyProbe;
import org.vexor.linux.KernelException;
import org.vexor.linux.tun.TunDevice;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.ip.IpScope;
import org.vexor.masque.ip.client.IpTunnel;
import org.vexor.masque.ip.port.TunPort;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.runtime.health.Problem;

/// A VPN: a TUN interface whose packets travel in a CONNECT-IP tunnel.
public final class IpMode implements TunnelMode {
  private final IpInterface configuration;
  private final TunPort port;
  private final ObservedPort observed;
  private final IpTunnel tunnel;

  /// @param name of the interface to create; the kernel replaces `%d` with a free number
  /// @throws IllegalStateException if the interface or its routing cannot be set up
  public IpMode(
      ProxyClient proxy,
      TunnelEvents events,
      String name,
      UriTemplate template,
      IpScope scope,
      RouteOptions options,
      BypassResolver resolver,
      Optional<KillSwitch> killSwitch) {
    TunDevice device;
    try {
      device = TunDevice.createWithOffloads(name);
    } catch (KernelException | IllegalArgumentException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
    try {
      Function<Level, Consumer<String>> logger =
          level ->
              text ->
                  events.emit(
                      level,
                      "interface",
                      Map.of("interface", device.name(), "state", text),
                      "interface " + device.name() + ": " + text);
      configuration =
          new IpInterface(
              device.name(),
              options,
              resolver,
              killSwitch,
              logger.apply(Level.INFO),
              logger.apply(Level.WARNING));
    } catch (KernelException | IllegalStateException e) {
      device.close();
      throw new IllegalStateException(e.getMessage(), e);
    }
    port = new TunPort(device);
    observed =
        new ObservedPort(
            port,
            key -> events.requests().onUnanswered(key, "no response to TCP, ICMP or DNS packets"));
    tunnel = IpTunnel.open(proxy, template, scope, observed, configuration);
  }

  @Override
  public Metrics metrics() {
    var metrics = new Metrics();
    metrics.counter("packets_out", "IP packets sent into the tunnel", tunnel.packetsOut());
    metrics.counter("packets_in", "IP packets received from the tunnel", tunnel.packetsIn());
    metrics.counter("packets_dropped", "IP packets dropped", tunnel.packetsDropped());
    metrics.counter("refused_by_kernel", "IP packets that the TUN device rejected", port.refused());
    return metrics;
  }

  @Override
  public Optional<Problem> problem() {
    return configuration.problem();
  }

  /// The client moves the tunnel off a connection that is silent while another one responds.
  @Override
  public ProxyProbe probe(MasqueClient client) {
    return ProxyProbe.ofConnection(client);
  }

  @Override
  public long received() {
    return observed.poll();
  }

  @Override
  public void close() {
    tunnel.close();
    configuration.close();
    port.close();
  }
}
