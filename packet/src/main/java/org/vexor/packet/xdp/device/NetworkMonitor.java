package org.vexor.packet.xdp.device;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.function.LongSupplier;
import org.vexor.base.Shutdown;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.Change;
import org.vexor.linux.netlink.ChangeEvents;
import org.vexor.linux.netlink.NetworkReader;
import org.vexor.linux.netlink.NetworkSnapshot;
import org.vexor.linux.process.EffectiveCapabilities;
import org.vexor.linux.process.EventFd;
import org.vexor.linux.process.PollSet;

/// The control thread of an AF_XDP device. It rereads the network configuration whenever the
/// configuration changes. It runs a task when it starts, after each change, after a call of
/// [#wakeup], and when the delay that the task requested has passed.
///
/// The constructor opens the netlink sockets, and must run in the device's network namespace. The
/// control thread inherits the namespace of the thread that starts it.
final class NetworkMonitor implements AutoCloseable, Runnable {
  private static final Logger LOG = System.getLogger(NetworkMonitor.class.getName());
  private static final long RETRY_NS = 1_000_000_000L;

  private final ChangeEvents events;
  private final NetworkReader reader;
  private final EventFd wakeupEvent;
  private final LongSupplier task;
  private final Thread thread;
  private volatile NetworkSnapshot network;

  /// A bit mask of the [Change] kinds that the kernel has announced and the snapshot does not
  /// reflect yet.
  private int pendingChanges = Change.NONE;

  private boolean hasSnapshotChanged;
  private volatile boolean closed;

  /// Takes the first snapshot of the network configuration, but does not start the thread.
  ///
  /// @param name the interface name, for the thread's name
  /// @param task the task to run, which returns the delay in nanoseconds until it should run again
  NetworkMonitor(String name, LongSupplier task) {
    this.task = task;
    // Subscribe before taking the first snapshot, so that no change is missed.
    events = ChangeEvents.open();
    try {
      reader = NetworkReader.open();
    } catch (RuntimeException e) {
      events.close();
      throw e;
    }
    try {
      network = reader.read();
      wakeupEvent = new EventFd();
    } catch (RuntimeException e) {
      reader.close();
      events.close();
      throw e;
    }
    thread = new Thread(this, "xdp-control-" + name);
    thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  /// Returns the latest snapshot. Thread-safe.
  NetworkSnapshot network() {
    return network;
  }

  /// Returns whether the snapshot has changed since the last call. Control thread only.
  boolean takeChanged() {
    boolean result = hasSnapshotChanged;
    hasSnapshotChanged = false;
    return result;
  }

  /// Wakes the control thread, so that it runs the task. Thread-safe.
  synchronized void wakeup() {
    if (!closed) {
      wakeupEvent.signal();
    }
  }

  @Override
  public void run() {
    // The task needs capabilities to attach the XDP program and bind the sockets again after a
    // failure.
    try (var _ = EffectiveCapabilities.raise();
        var poll = new PollSet(2)) {
      int _ = poll.add(events.file(), PollSet.POLLIN);
      int _ = poll.add(wakeupEvent.file(), PollSet.POLLIN);
      long delayNs = 0;
      while (!closed) {
        int _ = poll.await(delayNs);
        boolean _ = wakeupEvent.drain();
        if (!closed) {
          delayNs = runOnce();
        }
      }
    }
  }

  private long runOnce() {
    try {
      pendingChanges |= events.poll();
      if (pendingChanges != Change.NONE) {
        NetworkSnapshot snapshot = reader.read(pendingChanges);
        pendingChanges = Change.NONE;
        hasSnapshotChanged |= snapshot != network;
        network = snapshot;
      }
      return task.getAsLong();
    } catch (KernelException e) {
      // A system call of the task or of the netlink dump failed. A dump fails if the kernel's
      // tables keep changing during it, or if the kernel is short of memory.
      LOG.log(Level.WARNING, "a network monitor system call failed, retrying: {0}", e.getMessage());
      return RETRY_NS;
    } catch (RuntimeException e) {
      // Keep running after a bug, because nothing else would restore AF_XDP.
      LOG.log(Level.ERROR, "the network monitor failed; retrying", e);
      return RETRY_NS;
    }
  }

  /// Stops the thread and waits for it to exit. Must not be called on that thread.
  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
      wakeupEvent.signal();
    }
    Shutdown.join(thread);
    events.close();
    reader.close();
    wakeupEvent.close();
  }
}
