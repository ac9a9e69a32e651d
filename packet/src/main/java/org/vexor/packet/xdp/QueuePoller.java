package org.vexor.packet.xdp;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.process.EpollSet;
import org.vexor.packet.socket.SocketEngine;
import org.vexor.packet.xdp.device.QueueSession;

/// Serves an engine's queues in turn. With many queues, it leaves the idle ones to epoll, so that
/// they cost nothing in a duty cycle or a wait. Not thread-safe.
final class QueuePoller {
  /// Up to this many rings are cheaper to read than to ask epoll.
  private static final int MAX_QUEUES_WITHOUT_EPOLL = 4;

  private final SocketEngine socketEngine;
  private final ArrayDeque<QueueDriver> scheduled = new ArrayDeque<>();
  private List<QueueDriver> drivers = List.of();
  private @Nullable EpollSet epoll;
  private boolean hasSocketChanged;

  QueuePoller(SocketEngine socketEngine) {
    this.socketEngine = socketEngine;
  }

  /// The queues that are active or still have a socket.
  List<QueueDriver> drivers() {
    return drivers;
  }

  /// Replaces the queues. Every change of the device's state must be followed by this call.
  void setDrivers(List<QueueDriver> active) {
    scheduled.forEach(driver -> driver.isScheduled = false);
    scheduled.clear();
    hasSocketChanged |= !active.equals(drivers);
    drivers = active;
    for (QueueDriver driver : drivers) {
      schedule(driver);
      var _ = poll(driver);
    }
    watchSockets();
  }

  /// Serves a queue in the next cycles, even if it has no packet.
  void schedule(QueueDriver driver) {
    if (!driver.isScheduled) {
      driver.isScheduled = true;
      scheduled.addLast(driver);
    }
  }

  /// Receives a bounded number of packets, and returns it.
  int receive() {
    if (epoll != null) {
      for (int i = epoll.poll() - 1; i >= 0; i--) {
        schedule(drivers.get((int) epoll.data(i)));
      }
    }
    int work = 0;
    for (int left = scheduled.size(); left > 0 && work < Receiver.MAX_PER_CYCLE; left--) {
      QueueDriver driver = next();
      Optional<QueueSession> session = poll(driver);
      if (session.isPresent()) {
        int received = driver.receive(session.get());
        work += received;
        // No event announces a released frame, or a packet that only busy polling fetches.
        if (epoll != null
            && received == 0
            && !session.get().isBusyPolling()
            && driver.queue().memory().receive().retained() == 0) {
          scheduled.removeLast().isScheduled = false;
        }
      }
    }
    watchSockets();
    return work;
  }

  /// Returns whether a scheduled queue has a packet. Any other ends the wait through epoll.
  boolean hasPacket() {
    for (int left = scheduled.size(); left > 0; left--) {
      if (next().hasPacket()) {
        return true;
      }
    }
    return false;
  }

  private QueueDriver next() {
    QueueDriver driver = scheduled.removeFirst();
    scheduled.addLast(driver);
    return driver;
  }

  private Optional<QueueSession> poll(QueueDriver driver) {
    int previous = driver.activeAttachment();
    Optional<QueueSession> session = driver.poll();
    hasSocketChanged |= driver.activeAttachment() != previous || driver.isSessionStale();
    return session;
  }

  /// Makes the sockets in use end the engine's wait, and then hands back the stale ones.
  private void watchSockets() {
    if (!hasSocketChanged) {
      return;
    }
    close();
    if (drivers.size() > MAX_QUEUES_WITHOUT_EPOLL) {
      epoll = new EpollSet(drivers.size());
      for (int i = 0; i < drivers.size(); i++) {
        Optional<FileDescriptor> socket = drivers.get(i).descriptor();
        if (socket.isPresent()) {
          epoll.add(socket.get(), EpollSet.EPOLLIN, i);
        }
      }
      socketEngine.alsoAwait(List.of(epoll.file()));
    } else {
      socketEngine.alsoAwait(
          drivers.stream().flatMap(driver -> driver.descriptor().stream()).toList());
    }
    hasSocketChanged = false;
    drivers.forEach(QueueDriver::giveUpIfStale);
  }

  /// Stops watching the sockets.
  void close() {
    socketEngine.alsoAwait(List.of());
    if (epoll != null) {
      epoll.close();
      epoll = null;
    }
  }
}
