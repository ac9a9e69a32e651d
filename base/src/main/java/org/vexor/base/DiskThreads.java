package org.vexor.base;

import java.util.concurrent.ThreadFactory;

/// Creates the threads for work that may wait for a disk. They are platform threads: a virtual
/// thread keeps its carrier during file I/O, and the few carriers also serve the network.
public final class DiskThreads {
  private DiskThreads() {}

  /// Returns a factory of daemon threads with this name.
  public static ThreadFactory factory(String name) {
    return Thread.ofPlatform().name(name).daemon().factory();
  }

  /// Runs a task on a new thread, and returns that thread.
  public static Thread start(Runnable task) {
    return Thread.ofPlatform().name("vexor-background").daemon().start(task);
  }
}
