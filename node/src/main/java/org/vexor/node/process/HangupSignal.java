package org.vexor.node.process;

import org.vexor.node.log.LineOutput;

/// Handles SIGHUP by reopening the log and event files, for log rotation, and running a command's
/// reload action.
public final class HangupSignal {
  private HangupSignal() {}

  /// Installs the SIGHUP handler. On each signal, it reopens the output files and then runs
  /// `reload`, on a thread of the JVM.
  public static void on(Runnable reload) {
    SystemSignal.on(
        "HUP",
        () -> {
          LineOutput.reopenAll();
          reload.run();
        });
  }
}
