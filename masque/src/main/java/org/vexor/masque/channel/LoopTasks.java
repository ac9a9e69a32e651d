package org.vexor.masque.channel;

import io.netty.channel.EventLoop;
import java.util.concurrent.RejectedExecutionException;

/// Hands tasks to event loops.
public final class LoopTasks {
  private LoopTasks() {}

  /// Runs `task` on `loop`, immediately if the caller is on that loop.
  ///
  /// @return false if the loop has shut down, which closed its channels
  public static boolean run(EventLoop loop, Runnable task) {
    if (loop.inEventLoop()) {
      task.run();
      return true;
    }
    try {
      loop.execute(task);
      return true;
    } catch (RejectedExecutionException _) {
      return false;
    }
  }
}
