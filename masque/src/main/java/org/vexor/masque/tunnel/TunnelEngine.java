package org.vexor.masque.tunnel;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.client.ClientStatus;
import org.vexor.masque.client.MasqueClient;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport;
import org.vexor.packet.BackendReport.Attempt;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.frame.FrameDatagram;

/// A packet engine that sends through a MASQUE proxy, with one CONNECT-UDP tunnel per port and
/// destination. Several engines may share one [MasqueClient], which the caller must close.
///
/// A datagram counts as sent once its tunnel has accepted it. Later drops are counted in
/// [org.vexor.masque.client.TunnelCounters].
public final class TunnelEngine implements PacketEngine {

  private static final int FIRST_EPHEMERAL_PORT = 49_152;
  private static final int EPHEMERAL_PORTS = 16_384;
  private static final long MAINTENANCE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

  private final MasqueClient client;
  private final EngineOptions options;
  private final TunnelOptions tunnelOptions;
  private final ReceiveQueue queue;

  private final TrafficCounters counters = new TrafficCounters();

  private final List<TunnelPort> ports = new CopyOnWriteArrayList<>();
  private final Set<Integer> usedPortNumbers = new HashSet<>();
  private final Long2ObjectHashMap<PortTunnel> tunnels = new Long2ObjectHashMap<>();
  private int nextEphemeralIndex;
  private long nextTunnelId;
  private long nowNs = System.nanoTime();
  private long lastMaintenanceNs = nowNs;
  private volatile boolean closed;

  public TunnelEngine(MasqueClient client, EngineOptions options, TunnelOptions tunnelOptions) {
    this.client = client;
    this.options = options;
    this.tunnelOptions = tunnelOptions;
    this.queue = new ReceiveQueue(options, counters, this::onPayload);
  }

  @Override
  public PacketPort open(PortOptions portOptions, DatagramHandler handler) {
    Endpoint bindAddress = portOptions.bind();
    if (closed) {
      throw new PortException("port " + bindAddress + " not opened: the engine is closed");
    }
    int portNumber = bindAddress.port() == 0 ? findFreePortNumber() : bindAddress.port();
    if (!usedPortNumbers.add(portNumber)) {
      throw new PortException(
          "port " + bindAddress + " not opened: the port number is in use on this tunnel engine",
          "choose another port, or 0");
    }
    var port =
        new TunnelPort(
            this,
            options,
            bindAddress.withPort(portNumber),
            handler,
            new TrafficCounters(counters));
    ports.add(port);
    return port;
  }

  private int findFreePortNumber() {
    for (int i = 0; i < EPHEMERAL_PORTS; i++) {
      int portNumber = FIRST_EPHEMERAL_PORT + (nextEphemeralIndex + i) % EPHEMERAL_PORTS;
      if (!usedPortNumbers.contains(portNumber)) {
        nextEphemeralIndex = (nextEphemeralIndex + i + 1) % EPHEMERAL_PORTS;
        return portNumber;
      }
    }
    throw new PortException("port not opened: all port numbers of this tunnel engine are in use");
  }

  /// Opens a tunnel from `port` to a destination, given as the upper and lower 64 bits of its
  /// address and its port number. Returns null if the tunnel limit is reached or the port number is
  /// 0.
  @Nullable PortTunnel openTunnel(TunnelPort port, long high, long low, int portNumber) {
    if (tunnels.size() >= tunnelOptions.tunnels() || portNumber == 0) {
      return null;
    }
    var tunnel =
        new PortTunnel(
            nextTunnelId++, port, new Endpoint(high, low, portNumber), client, queue, nowNs);
    tunnels.put(tunnel.id(), tunnel);
    port.tunnels().put(tunnel);
    return tunnel;
  }

  /// Returns the `System.nanoTime` at the start of the latest [#doWork] call.
  long nowNs() {
    return nowNs;
  }

  @Override
  public int doWork() {

    nowNs = System.nanoTime();
    int work = queue.drain();
    for (TunnelPort port : ports) {
      work += port.flush();
    }
    if (nowNs - lastMaintenanceNs > MAINTENANCE_INTERVAL_NS) {
      lastMaintenanceNs = nowNs;
      maintain();
    }
    return work;
  }

  private boolean onPayload(long tunnelId, int offset, int length) {
    PortTunnel sourceTunnel = tunnels.get(tunnelId);
    if (sourceTunnel == null) {
      return false;
    }
    FrameDatagram datagram = queue.lend(offset, length, sourceTunnel.owner().counters(), nowNs);
    if (datagram != null) {
      try {
        sourceTunnel.markUsed(nowNs);
        sourceTunnel.owner().received(sourceTunnel, datagram);
      } finally {
        queue.endLoan();
      }
    }
    return true;
  }

  /// Closes idle tunnels, and notifies the owning port of each tunnel that the proxy has refused.
  private void maintain() {
    long idleTimeoutNs = tunnelOptions.idle().toNanos();
    for (PortTunnel each : new ArrayList<>(tunnels.values())) {
      if (each.isIdle(nowNs, idleTimeoutNs)) {
        closeTunnel(each);
      } else if (each.getAndClearRefused()) {
        each.owner().refused(each);
      }
    }
  }

  private void closeTunnel(PortTunnel tunnel) {
    tunnels.remove(tunnel.id());
    tunnel.owner().tunnels().remove(tunnel);
    tunnel.tunnel().close();
  }

  @Override
  public void await(long timeoutNs) {
    // Limit the wait, so that maintenance also runs when there is no traffic.
    queue.await(tunnels.isEmpty() ? timeoutNs : Math.min(timeoutNs, MAINTENANCE_INTERVAL_NS));
  }

  @Override
  public void wakeup() {
    queue.wakeup();
  }

  @Override
  public void release(long frame) {
    queue.release(frame);
  }

  @Override
  public BackendReport report() {
    return report(client, "CONNECT-UDP via ");
  }

  /// Describes an engine on `client`. The mode is `prefix`, the proxy and the connection state.
  static BackendReport report(MasqueClient client, String prefix) {
    ClientStatus status = client.status();
    return new BackendReport(
        Backend.TUNNEL,
        prefix + client.options().template().authority() + ", " + status,
        status.since(),
        List.of(Attempt.inUse(Backend.TUNNEL)));
  }

  @Override
  public List<PacketPort> ports() {
    return List.copyOf(ports);
  }

  /// The number of open and opening tunnels. Call it on the engine's thread.
  public int tunnels() {
    return tunnels.size();
  }

  @Override
  public TrafficCounters counters() {
    return counters;
  }

  /// Called by a port when it has closed. Frees its port number and closes its tunnels.
  void closed(TunnelPort port) {
    ports.remove(port);
    usedPortNumbers.remove(port.localEndpoint().port());
    for (PortTunnel each : new ArrayList<>(tunnels.values())) {
      if (each.owner().equals(port)) {
        closeTunnel(each);
      }
    }
  }

  /// Closes the ports and their tunnels, but not the client.
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      ports.forEach(TunnelPort::close);
    }
  }
}
