package org.vexor.serve.source;

import java.util.Optional;
import java.util.function.LongSupplier;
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
  private final Endpoint bound;
  private final LongSupplier clockNs;
  private final ShredSource source;
  private final Runnable wakeup;
  private final Optional<MulticastMembership> membership;

  /// Since the receiver was last told.
  private boolean hasBrought;

  /// @param engine closed with this agent
  /// @param wakeup tells the receiver that datagrams are queued
  /// @throws org.vexor.packet.PortException when the port cannot be bound; the engine stays open
  UdpFeed(
      PacketEngine engine,
      SourceAddress.Udp address,
      ShredSource source,
      Runnable wakeup,
      LongSupplier clockNs) {
    this.engine = engine;
    this.source = source;
    this.wakeup = wakeup;
    this.clockNs = clockNs;
    if (address.at().isMulticast()) {
      bound = address.at();
      membership =
          Optional.of(
              new MulticastMembership(
                  engine, bound, address.interfaceName(), this::take, clockNs.getAsLong()));
    } else {
      bound = engine.open(PortOptions.bind(address.at()), this::take).localEndpoint();
      membership = Optional.empty();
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
    if (membership.isPresent()) {
      membership.get().tick(clockNs.getAsLong());
    }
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
    return bound;
  }

  /// Datagrams that came.
  long received() {
    return engine.counters().received();
  }

  @Override
  public Condition condition() {
    return membership
        .map(MulticastMembership::condition)
        .orElseGet(() -> Condition.ready("at " + bound));
  }

  /// The engine is closed by whoever runs the agent.
  @Override
  public void close() {}

  @Override
  public long droppedByKernel() {
    return engine.counters().droppedInAll();
  }
}
