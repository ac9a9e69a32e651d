package org.vexor.node.process;

import org.vexor.node.log.LineOutput;

/// SIGHUP as a request to reopen the output files and reload the configuration.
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
