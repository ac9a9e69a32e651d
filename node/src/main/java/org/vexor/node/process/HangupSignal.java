package org.vexor.node.process;

import org.vexor.node.log.LineOutput;

/// Handles SIGHUP by reopening the output files and reloading the configuration.
public final class HangupSignal {
  private HangupSignal() {}

  /// Sets the reload action, which runs on a JVM signal thread.
  public static void on(Runnable reload) {
    SystemSignal.on(
        "HUP",
        () -> {
          LineOutput.reopenAll();
          reload.run();
        });
  }
}
