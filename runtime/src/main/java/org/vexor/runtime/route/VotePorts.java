package org.vexor.runtime.route;

import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.path.RoutePolicy;
import org.vexor.tpu.vote.VoteDatagrams;

/// Sends votes over UDP. There is no response that would reveal a failed path, and duplicates are
/// harmless, so with a proxy each vote takes both paths, or only the tunnel if the policy requires
/// it. Not thread-safe.
public final class VotePorts implements VoteDatagrams, AutoCloseable {
  private final Egress egress;
  private final Optional<Sender> direct;
  private final Optional<Sender> tunnel;

  /// Opens the ports.
  ///
  /// @param bind the local address
  /// @throws org.vexor.packet.PortException if a port cannot be opened
  public VotePorts(Egress egress, Endpoint bind) {
    this.egress = egress;
    boolean tunnelOnly =
        egress.proxy().filter(p -> p.policy() == RoutePolicy.TUNNEL_ONLY).isPresent();
    direct =
        tunnelOnly
            ? Optional.empty()
            : Optional.of(new Sender(PacketEngines.local(EngineOptions.ETHERNET), bind));
    tunnel = egress.proxy().map(proxy -> new Sender(proxy.engine(EngineOptions.ETHERNET), bind));
  }

  @Override
  public boolean send(byte[] transaction, InetSocketAddress to) {
    boolean accepted = direct.isPresent() && direct.get().send(transaction, to);
    boolean usable = egress.proxy().filter(ProxyPath::isUsable).isPresent();
    if (usable && tunnel.isPresent()) {
      accepted |= tunnel.get().send(transaction, to);
    }
    return accepted;
  }

  @Override
  public void close() {
    direct.ifPresent(each -> each.engine.close());
    tunnel.ifPresent(each -> each.engine.close());
  }

  private static final class Sender {
    private final PacketEngine engine;
    private final PacketPort port;

    private Sender(PacketEngine engine, Endpoint bind) {
      this.engine = engine;
      this.port = engine.open(PortOptions.bind(bind), (from, datagram) -> {});
    }

    private boolean send(byte[] payload, InetSocketAddress to) {
      boolean accepted =
          port.send(MemorySegment.ofArray(payload), 0, payload.length, Endpoint.of(to));
      port.flush();
      engine.doWork();
      return accepted;
    }
  }
}
