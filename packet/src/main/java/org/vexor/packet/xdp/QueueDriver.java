package org.vexor.packet.xdp;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.xdp.XdpStatistics;
import org.vexor.linux.xdp.program.FilterDrops;
import org.vexor.packet.DropReason;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.socket.SocketEngine;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.packet.xdp.device.QueueSession;
import org.vexor.packet.xdp.device.XdpDevice;
import org.vexor.packet.xdp.device.XdpQueue;

/// The engine's side of a queue's lifecycle: it adopts and releases sessions, counts kernel drops
/// and detects transmit stalls. Not thread-safe.
final class QueueDriver {
  private static final XdpStatistics ZERO = new XdpStatistics(0, 0, 0, 0, 0, 0);

  /// The number of seconds without a completion after which a driver counts as hung. A reset takes
  /// one or two.
  private static final int STALLED_TICKS = 4;

  private final XdpQueue queue;
  private final XdpDevice device;
  private final TrafficCounters counters;
  private XdpStatistics counted = ZERO;
  private int activeAttachment;
  private boolean stale;
  private long completed;
  private FilterDrops countedDrops = FilterDrops.NONE;
  private TrafficCounters filtered;
  private int stalledTicks;

  QueueDriver(XdpQueue queue, XdpDevice device, TrafficCounters counters) {
    this.queue = queue;
    this.device = device;
    this.counters = counters;
    filtered = counters;
  }

  void countFilteredIn(TrafficCounters portCounters) {
    filtered = portCounters;
  }

  XdpQueue queue() {
    return queue;
  }

  /// Returns the session to receive from, if any. Otherwise it performs the engine's pending state
  /// transition.
  ///
  /// @param attachment the current attachment, as last seen by the engine
  Optional<QueueSession> poll(int attachment) {
    Optional<QueueSession> now = queue.session();
    if (now.isEmpty()) {
      return now;
    }
    QueueSession session = now.get();
    switch (session.state()) {
      case BOUND -> {
        // The session may be newer than the engine's view, so check the latest state before giving
        // it up.
        if (session.attachment() == attachment
            || session.attachment() == device.state().attachment()) {
          activeAttachment = session.attachment();
          return now;
        }
        activeAttachment = 0;
        stale = true;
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
        // These states belong to the control thread.
      }
    }
    return Optional.empty();
  }

  /// Returns the attachment of the session in use, or 0.
  int activeAttachment() {
    return activeAttachment;
  }

  /// Gives up the session if [#poll] found it stale. No thread may be waiting on its descriptor.
  void giveUpIfStale() {
    if (stale) {
      stale = false;
      queue.session().ifPresent(QueueSession::giveUp);
      device.nudge();
    }
  }

  /// Adds the descriptor of the session in use.
  void addTo(List<FileDescriptor> descriptors) {
    if (activeAttachment != 0) {
      queue.session().ifPresent(session -> descriptors.add(session.descriptor()));
    }
  }

  static void updatePollSet(QueueDriver[] all, SocketEngine socketEngine) {
    List<FileDescriptor> descriptors = new ArrayList<>();
    for (QueueDriver driver : all) {
      driver.addTo(descriptors);
    }
    socketEngine.alsoAwait(descriptors);
  }

  /// Called once per second.
  void tick(boolean active) {
    count(queue.sampled());

    Optional<QueueSession> session = queue.session();
    if (activeAttachment == 0 || session.isEmpty()) {
      stalledTicks = 0;
      return;
    }
    boolean progressing =
        !active
            || session.get().rings().sending() == 0
            || session.get().rings().completed() != completed;
    completed = session.get().rings().completed();
    stalledTicks = progressing ? 0 : stalledTicks + 1;
    if (stalledTicks == STALLED_TICKS) {
      device.suspect(
          "transmit queue %d of %s has been stalled for %d s"
              .formatted(queue.number(), device.name(), STALLED_TICKS));
    }
  }

  /// Counts the kernel's drops since the last call.
  void count(XdpStatistics now) {
    drop(DropReason.RECEIVE_BUFFER_FULL, now.rxRingFull() - counted.rxRingFull());
    long dropped = now.rxDropped() - counted.rxDropped();
    // In zero-copy mode fillRingEmpty counts the driver's refill attempts, not packets.
    long noFrame =
        device.asked() == DeviceMode.ZERO_COPY ? 0 : now.fillRingEmpty() - counted.fillRingEmpty();
    drop(DropReason.RECEIVE_NO_FRAME, noFrame);
    drop(DropReason.RECEIVE_TRUNCATED, dropped - noFrame);
    counted = now;

    FilterDrops drops = queue.drops();
    drop(DropReason.RECEIVE_NOT_ALLOWED, drops.notAllowed() - countedDrops.notAllowed());
    drop(DropReason.RECEIVE_BUFFER_FULL, drops.noCredit() - countedDrops.noCredit());
    filtered.filtered(
        drops.tooShort() - countedDrops.tooShort(),
        drops.wrongVersion() - countedDrops.wrongVersion());
    countedDrops = drops;
  }

  private void drop(DropReason reason, long datagrams) {
    if (datagrams > 0) {
      counters.dropped(reason, datagrams);
    }
  }
}
