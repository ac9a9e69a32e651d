package org.vexor.packet.xdp;

import java.util.Optional;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.xdp.XdpStatistics;
import org.vexor.linux.xdp.program.FilterDrops;
import org.vexor.packet.DropReason;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.packet.xdp.device.QueueSession;
import org.vexor.packet.xdp.device.XdpDevice;
import org.vexor.packet.xdp.device.XdpQueue;

/// Manages one AF_XDP queue on the engine's thread: it receives, counts kernel drops, detects
/// transmit stalls, and advances the lifecycle of the queue's socket (its [QueueSession]). The
/// other lifecycle steps run on the control thread of the [XdpDevice]. Not thread-safe.
///
/// An *attachment* is the generation number of the interface's XDP program, which changes when the
/// program is reloaded. A session of an earlier generation is *stale*.
final class QueueDriver {
  /// The NIC driver is considered hung if packets are in flight and none completes for this many
  /// one-second ticks. This is longer than a NIC reset, which takes one or two seconds.
  private static final int STALLED_TICKS = 4;

  private final XdpQueue queue;
  private final EngineDevice owner;
  private final XdpDevice device;
  private final QueueDrops drops;

  private final SocketDrops socketDrops = new SocketDrops();
  private final ObjLongConsumer<DropReason> dropCounter;

  /// The attachment of the session in use, or 0 if there is none.
  private int activeAttachment;

  /// Whether [#poll] found a stale session that [#giveUpIfStale] has not handed back yet.
  private boolean isSessionStale;

  /// The cumulative number of completed transmissions as of the last [#tick].
  private long completedAtLastTick;

  /// The XDP program's cumulative drop counts as of the last [#countDrops].
  private FilterDrops countedFilterDrops = FilterDrops.NONE;

  private TrafficCounters filterDropCounters;
  private int stalledTicks;
  private final Supplier<Receiver> newReceiver;

  /// Created with the first session, when the queue has memory.
  private @Nullable Receiver receiver;

  /// Whether the [QueuePoller] has this queue on its list.
  boolean isScheduled;

  QueueDriver(
      XdpQueue queue,
      EngineDevice owner,
      TrafficCounters counters,
      QueueDrops drops,
      Supplier<Receiver> newReceiver) {
    this.newReceiver = newReceiver;
    this.queue = queue;
    this.owner = owner;
    device = owner.device;
    this.drops = drops;
    dropCounter = drops::add;
    filterDropCounters = counters;
  }

  /// Sets the counters to which the XDP program's drops of invalid shreds (datagrams that are too
  /// short or have the wrong shred version) are added.
  void setFilterDropCounters(TrafficCounters portCounters) {
    filterDropCounters = portCounters;
  }

  XdpQueue queue() {
    return queue;
  }

  /// Returns the queue's session if it is ready to receive. Otherwise performs the state transition
  /// that the session is waiting for from the engine's thread, if any, and returns empty.
  Optional<QueueSession> poll() {
    Optional<QueueSession> current = queue.session();
    if (current.isEmpty()) {
      return current;
    }
    QueueSession session = current.get();
    switch (session.state()) {
      case BOUND -> {
        // The session may belong to a newer attachment than the engine has seen, so check the
        // device's latest state before treating it as stale.
        if (session.attachment() == owner.state.attachment()
            || session.attachment() == device.state().attachment()) {
          activeAttachment = session.attachment();
          return current;
        }
        activeAttachment = 0;
        isSessionStale = true;
      }
      case OPENED -> {
        session.fill();
        if (session.state() != QueueSession.State.OPENED) {
          device.nudge();
        }
      }
      case CLOSED -> {
        session.rings().reclaim();
        queue.forget();
        device.nudge();
      }
      case FILLED, GIVEN_UP -> {
        // In these states, the next step is up to the device's control thread.
      }
    }
    return Optional.empty();
  }

  /// Returns whether the queue is active or still has a socket.
  boolean isActive() {
    return queue.number() < device.queues() || queue.session().isPresent();
  }

  void applyState() {
    if (receiver != null) {
      receiver.setDevice(owner.state, device.driver());
    }
  }

  /// Receives a batch from the session that [#poll] returned, and returns its size.
  int receive(QueueSession session) {
    if (receiver == null) {
      receiver = newReceiver.get();
      receiver.setDevice(owner.state, device.driver());
    }
    int _ = queue.memory().receive().reclaim();
    int received = receiver.receive(session.rings());
    session.grantCredit(drops.hasSeveralPorts());
    if (received == 0) {
      int _ = session.wakeReceive();
    }
    return received;
  }

  /// Applies a change of [QueueDrops#hasSeveralPorts] before the next [#receive].
  void renewCredit() {
    queue
        .session()
        .filter(session -> session.state() == QueueSession.State.BOUND)
        .ifPresent(session -> session.grantCredit(drops.hasSeveralPorts()));
  }

  /// Returns whether the RX ring has a packet, after waking the NIC driver if needed.
  boolean hasPacket() {
    Optional<QueueSession> session = queue.session();
    if (session.isEmpty() || session.get().state() != QueueSession.State.BOUND) {
      return false;
    }
    int _ = session.get().wakeReceive();
    return session.get().rings().available(1) > 0;
  }

  /// Returns the attachment of the session in use, or 0 if there is none.
  int activeAttachment() {
    return activeAttachment;
  }

  boolean isSessionStale() {
    return isSessionStale;
  }

  /// Hands the session back to the control thread for closing if [#poll] found it stale. No thread
  /// may be waiting on the session's descriptor.
  void giveUpIfStale() {
    if (isSessionStale) {
      isSessionStale = false;
      queue.session().ifPresent(QueueSession::giveUp);
      device.nudge();
    }
  }

  /// Returns the descriptor of the session in use, if any.
  Optional<FileDescriptor> descriptor() {
    return queue.session().filter(_ -> activeAttachment != 0).map(QueueSession::descriptor);
  }

  /// Counts the kernel's drops and checks for a transmit stall. Called once per second.
  void tick() {
    countDrops(queue.sampled());

    Optional<QueueSession> session = queue.session();
    if (activeAttachment == 0 || session.isEmpty()) {
      stalledTicks = 0;
      return;
    }
    boolean progressing =
        !owner.state.carrying()
            || session.get().rings().sending() == 0
            || session.get().rings().completed() != completedAtLastTick;
    completedAtLastTick = session.get().rings().completed();
    stalledTicks = progressing ? 0 : stalledTicks + 1;
    if (stalledTicks == STALLED_TICKS) {
      device.suspect(
          "transmit queue %d of %s has been stalled for %d s"
              .formatted(queue.number(), device.name(), STALLED_TICKS));
    }
  }

  /// Counts the drops of the AF_XDP socket and of the XDP program since the last call.
  ///
  /// @param statistics the queue's cumulative socket statistics
  void countDrops(XdpStatistics statistics) {
    socketDrops.count(statistics, device.requestedMode() == DeviceMode.ZERO_COPY, dropCounter);

    FilterDrops filterDrops = queue.drops();
    drops.add(
        DropReason.RECEIVE_NOT_ALLOWED, filterDrops.notAllowed() - countedFilterDrops.notAllowed());
    drops.add(
        DropReason.RECEIVE_BUFFER_FULL, filterDrops.noCredit() - countedFilterDrops.noCredit());
    filterDropCounters.filtered(
        filterDrops.tooShort() - countedFilterDrops.tooShort(),
        filterDrops.wrongVersion() - countedFilterDrops.wrongVersion());
    countedFilterDrops = filterDrops;
  }
}
