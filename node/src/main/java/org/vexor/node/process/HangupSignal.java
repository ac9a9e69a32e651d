package org.vexor.node.process;

import org.vexor.node.log.LineOutput;

/// Handles SIGHUP by reopening the log and event files, for log rotation, and running a command's
/// reload action.
public final class HangupSignal {
  private HangupSignal() {}

  /// Installs the SIGHUP handler. On each signal, it requests that the output files be reopened,
  /// and runs `reload` on a signal handler thread.
  public static void on(Runnable reload) {
    SystemSignal.on(
        "HUP",
        () -> {
          LineOutput.reopenAll();
          reload.run();
        });
  }
}
