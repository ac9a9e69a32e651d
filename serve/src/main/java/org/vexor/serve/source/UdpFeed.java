package org.vexor.serve.source;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.vexor.packet.Datagram;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.turbine.source.ShredSource;

/// Receives shreds on a UDP port or from a multicast group, without allocating per datagram. It
/// runs as an [Agent], so its owner must call [#doWork] repeatedly.
final class UdpFeed implements ShredFeed, Agent {
  /// How long a loss degrades the feed.
  private static final long LOSS_NS = TimeUnit.MINUTES.toNanos(1);

  /// Less than the time in which the receiver verifies half a queue of shreds.
  private static final long BACKPRESSURE_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(1);

  private final PacketEngine engine;
  private final Endpoint boundAddress;
  private final LongSupplier clockNs;
  private final ShredSource source;
  private final Runnable wakeup;
  private final Optional<MulticastMembership> membership;

  /// Whether datagrams were queued since the last wakeup.
  private boolean hasQueued;

  private long queueDrops;
  private long knownDrops;
  private long lastLossNs;
  private volatile boolean hasRecentLoss;

  /// Binds the port or joins the multicast group.
  ///
  /// @param engine the packet engine, which is closed with this agent
  /// @param wakeup wakes the receiver when datagrams have been queued
  /// @throws org.vexor.packet.PortException if the port cannot be bound; the engine then stays open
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
    if (address.endpoint().isMulticast()) {
      boundAddress = address.endpoint();
      membership =
          Optional.of(
              new MulticastMembership(
                  engine,
                  boundAddress,
                  address.interfaceName(),
                  this::onDatagram,
                  clockNs.getAsLong()));
    } else {
      PacketPort port = engine.open(portOptions(address.endpoint()), this::onDatagram);
      boolean _ = port.enableTimestamps();
      boundAddress = port.localEndpoint();
      membership = Optional.empty();
    }
  }

  /// The receive buffer is that of the TVU port's socket, so that a source outlasts a pause too.
  static PortOptions portOptions(Endpoint bindAddress) {
    return PortOptions.bind(bindAddress)
        .withReceiveBufferBytes(PortOptions.SHRED_RECEIVE_BUFFER_BYTES);
  }

  private void onDatagram(PacketPort from, Datagram datagram) {
    if (source.offer(
        datagram.segment(), datagram.offset(), datagram.length(), datagram.receivedNs())) {
      hasQueued = true;
    } else {
      source.recordDrop();
      queueDrops++;
    }
  }

  @Override
  public int doWork() {
    if (source.isHalfFull()) {
      // The backlog stays in the socket. The socket is readable, so the engine would not block.
      LockSupport.parkNanos(BACKPRESSURE_WAIT_NS);
      return 0;
    }
    int work = engine.doWork();
    if (membership.isPresent()) {
      membership.get().tick(clockNs.getAsLong());
    }
    if (hasQueued) {
      hasQueued = false;
      wakeup.run();
    }
    watchLosses();
    return work;
  }

  private void watchLosses() {
    long drops = queueDrops + droppedByKernel();
    if (drops > knownDrops) {
      knownDrops = drops;
      lastLossNs = clockNs.getAsLong();
      hasRecentLoss = true;
    } else if (hasRecentLoss && clockNs.getAsLong() - lastLossNs > LOSS_NS) {
      hasRecentLoss = false;
    }
  }

  @Override
  public String roleName() {
    return "source-udp";
  }

  @Override
  public void onClose() {
    engine.close();
  }

  /// The bound local address, or the address of the multicast group.
  Endpoint boundAddress() {
    return boundAddress;
  }

  @Override
  public TrafficCounters counters() {
    return engine.counters();
  }

  @Override
  public Condition condition() {
    Condition condition =
        membership
            .map(MulticastMembership::condition)
            .orElseGet(() -> Condition.ready("at " + boundAddress));
    return hasRecentLoss && condition.state() == State.READY
        ? new Condition(
            State.DEGRADED,
            condition.description() + ", datagrams lost in the last minute",
            "add CPU, or raise net.core.rmem_max")
        : condition;
  }

  @Override
  public String silenceAction() {
    return membership.map(MulticastMembership::silenceAction).orElse(Problem.CHECKLIST);
  }

  /// Does nothing: [#onClose] closes the engine.
  @Override
  public void close() {}

  @Override
  public long droppedByKernel() {
    return engine.counters().dropped(DropReason.RECEIVE_BUFFER_FULL)
        + engine.counters().dropped(DropReason.RECEIVE_NO_FRAME);
  }
}
