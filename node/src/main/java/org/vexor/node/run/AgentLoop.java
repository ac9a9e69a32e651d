package org.vexor.node.run;

import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.Agent;

/// Runs an agent on its own thread, blocking between duty cycles without work.
public final class AgentLoop implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(AgentLoop.class.getName());
  private final Thread thread;
  private volatile boolean isClosed;

  /// Starts the thread.
  public AgentLoop(Agent agent, Runnable await) {
    thread =
        Thread.ofPlatform()
            .name(agent.roleName())
            .daemon()
            .start(
                () -> {
                  while (!isClosed) {
                    try {
                      if (agent.doWork() == 0) {
                        await.run();
                      }
                    } catch (Exception e) {
                      LOG.log(System.Logger.Level.ERROR, agent.roleName() + " failed", e);
                      await.run();
                    }
                  }
                  agent.onClose();
                });
  }

  @Override
  public void close() {
    isClosed = true;
    LockSupport.unpark(thread);
    try {
      thread.join(5_000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
