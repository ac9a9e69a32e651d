package org.vexor.packet.socket;

import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.vexor.linux.Errno;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.KernelException;
import org.vexor.linux.process.EventFd;
import org.vexor.linux.process.PollSet;

/// Waits until one of a set of descriptors is ready, or another thread calls [#wakeup].
///
/// One thread owns an instance, and only [#wakeup] is thread-safe. A wakeup makes a system call
/// only while the owner is waiting.
public final class Sleeper implements AutoCloseable {
  /// An interrupt does not end a system call, so a longer wait is divided.
  private static final long INTERRUPT_CHECK_NS = 100_000_000;

  private static final long VIRTUAL_THREAD_PAUSE_NS = 1_000_000;

  private final EventFd event = new EventFd();
  private PollSet watchedFiles = pollSet(List.of());

  /// Whether the owner is between [#begin] and [#end].
  private volatile boolean sleeping;

  /// Whether [#wakeup] was called since the last wait ended.
  private volatile boolean woken;

  private boolean closed;

  /// Returns the eventfd that ends a wait when it is signaled. It is closed with this object.
  public EventFd event() {
    return event;
  }

  /// Replaces the set of descriptors to wait for, and resets each [#interest] to its default. This
  /// method allocates memory.
  public void watch(List<FileDescriptor> files) {
    watchedFiles.close();
    watchedFiles = pollSet(files);
  }

  private PollSet pollSet(List<FileDescriptor> files) {
    var pollSet = new PollSet(files.size() + 1);
    int _ = pollSet.add(event.file(), PollSet.POLLIN);
    for (FileDescriptor file : files) {
      int _ = pollSet.add(file, PollSet.POLLIN);
    }
    return pollSet;
  }

  /// Sets the events that end the wait for the descriptor at `index` in the list passed to
  /// [#watch]. By default only `input` is set.
  ///
  /// @param input whether the wait ends when the descriptor is readable
  /// @param output whether the wait ends when the descriptor is writable
  public void interest(int index, boolean input, boolean output) {
    watchedFiles.watch(index + 1, (input ? PollSet.POLLIN : 0) | (output ? PollSet.POLLOUT : 0));
  }

  /// Waits until a descriptor is ready or [#wakeup] is called, for at most `timeoutNs`. Returns at
  /// once if the timeout is not positive, or if [#wakeup] was called since the last wait. An
  /// interrupt ends the wait within 100 ms.
  public void await(long timeoutNs) {
    if (begin() && timeoutNs > 0) {
      int readyCount = poll(timeoutNs);
      if (readyCount < 0 && readyCount != -Errno.EINTR) {
        throw new KernelException("ppoll", -readyCount, "waiting for datagrams", "");
      }
      if (watchedFiles.ready(0) != 0) {
        boolean _ = event.drain();
      }
    }
    end();
  }

  private int poll(long timeoutNs) {
    Thread thread = Thread.currentThread();
    long startNs = System.nanoTime();
    long leftNs = timeoutNs;
    do {
      // A virtual thread keeps its carrier during a system call, so it parks between polls.
      int readyCount =
          watchedFiles.await(thread.isVirtual() ? 0 : Math.min(leftNs, INTERRUPT_CHECK_NS));
      if (readyCount != 0) {
        return readyCount;
      }
      if (thread.isVirtual()) {
        LockSupport.parkNanos(Math.min(leftNs, VIRTUAL_THREAD_PAUSE_NS));
      }
      leftNs = timeoutNs - (System.nanoTime() - startNs);
    } while (leftNs > 0 && !thread.isInterrupted());
    return 0;
  }

  /// Begins a wait that the owner implements itself. The owner must stop waiting when the [#event]
  /// descriptor is signaled, drain that descriptor, and call [#end].
  ///
  /// @return false if [#wakeup] was called, so the owner must not wait
  public boolean begin() {
    sleeping = true;
    // Both fields are volatile, so either this thread sees `woken`, or wakeup() sees `sleeping`.
    return !woken;
  }

  /// Ends the wait that [#begin] started. Call it whether or not the owner actually waited.
  public void end() {
    sleeping = false;
    woken = false;
  }

  /// Makes the current or next [#await] return. Thread-safe, and harmless after close.
  public void wakeup() {
    woken = true;
    if (sleeping) {
      signal();
    }
  }

  // Synchronized with close, so that it cannot write to a reused descriptor number.
  private synchronized void signal() {
    if (!closed) {
      event.signal();
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    event.close();
    watchedFiles.close();
  }
}
