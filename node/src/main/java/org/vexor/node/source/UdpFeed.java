package org.vexor.node.source;

import org.agrona.concurrent.Agent;
import org.vexor.packet.Datagram;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.turbine.source.ShredSource;

/// Shreds that somebody sends to a port, or to a multicast group. Allocates nothing for them.
final class UdpFeed implements Feed, Agent {
  private final PacketEngine engine;
  private final Endpoint group;
  private final ShredSource source;
  private final Runnable wakeup;
  private final PacketPort port;

  /// Since the receiver was last told.
  private boolean hasBrought;

  /// Opens the port .
  ///
  /// @param engine closed with this
  /// @param at where to be sent to; a group is joined, any sender's
  /// @param interfaceIndex on which to join; 0 for the one by which the group's route leads
  /// @param wakeup says that something was brought
  /// @throws org.vexor.packet.PortException when the port cannot be bound, or the group not joined;
  ///   then the engine is open still
  UdpFeed(
      PacketEngine engine, Endpoint at, int interfaceIndex, ShredSource source, Runnable wakeup) {

    this.engine = engine;
    this.source = source;
    this.wakeup = wakeup;
    group = at;
    if (at.isMulticast() && interfaceIndex != 0) {
      // One that is bound to the group is joined by its route, which may be missing.
      Endpoint any = at.anyLocal().withPort(at.port());
      port = engine.open(PortOptions.bind(any).withReuseAddress(), this::ofGroup);
      boolean _ = port.join(at, interfaceIndex);
    } else {
      PortOptions options = PortOptions.bind(at);
      port = engine.open(at.isMulticast() ? options.withReuseAddress() : options, this::take);
    }
  }

  /// The port also gets what is sent to this host, and to groups that others joined. Not every
  /// backend tells which it is.
  private void ofGroup(PacketPort from, Datagram datagram) {
    boolean isTold = (datagram.targetLow() | datagram.targetHigh()) != 0;
    if (!isTold || (datagram.targetLow() == group.low() && datagram.targetHigh() == group.high())) {
      take(from, datagram);
    }
  }

  private void take(PacketPort from, Datagram datagram) {
    if (source.offer(
        datagram.segment(), datagram.offset(), datagram.length(), datagram.receivedNs())) {
      hasBrought = true;
    } else {
      source.lose();
    }
  }

  @Override
  public int doWork() {
    int work = engine.doWork();
    if (hasBrought) {
      hasBrought = false;
      wakeup.run();
    }
    return work;
  }

  @Override
  public String roleName() {
    return "source-udp";
  }

  @Override
  public void onClose() {
    engine.close();
  }

  /// Where it is bound.
  Endpoint bound() {
    return port.localEndpoint();
  }

  /// Datagrams that came.
  long received() {
    return port.counters().received();
  }

  @Override
  public Condition condition() {
    return Condition.ready("at " + port.localEndpoint());
  }

  /// The engine is closed by whoever runs the agent.
  @Override
  public void close() {}
}
