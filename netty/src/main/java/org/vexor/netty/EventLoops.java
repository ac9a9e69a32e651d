package org.vexor.netty;

import io.netty.util.concurrent.EventExecutorGroup;
import java.util.concurrent.TimeUnit;
import org.vexor.base.Shutdown;

/// Stops Netty's event loops.
public final class EventLoops {
  private EventLoops() {}

  /// Shuts the groups down together, and waits for their threads.
  ///
  /// @param graceMs how long they may keep running newly submitted tasks
  public static void shutDown(long graceMs, EventExecutorGroup... groups) {
    for (EventExecutorGroup group : groups) {
      var _ = group.shutdownGracefully(0, graceMs, TimeUnit.MILLISECONDS);
    }
    for (EventExecutorGroup group : groups) {
      Shutdown.await("an event loop", group.terminationFuture()::await);
    }
  }
}
