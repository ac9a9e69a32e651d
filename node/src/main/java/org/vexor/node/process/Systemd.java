package org.vexor.node.process;

import java.util.function.Consumer;
import org.vexor.base.text.Environment;
import org.vexor.linux.process.NotifySocket;

/// The connection to the service manager that started this process. Thread-safe.
public final class Systemd {
  private static final String PATH = Environment.PROCESS.getOrDefault("NOTIFY_SOCKET", "");
  private static final Consumer<String> SOCKET =
      PATH.isEmpty() ? _ -> {} : new NotifySocket(PATH).open();

  private static volatile boolean isStarting = !PATH.isEmpty();

  private Systemd() {}

  /// Returns the sender of sd_notify(3) messages, which does nothing outside systemd. Its socket
  /// stays open, so that the watchdog is notified even while no file descriptor is free.
  public static Consumer<String> notifier() {
    return message -> {
      if (message.startsWith("READY=1")) {
        isStarting = false;
      }
      SOCKET.accept(message);
    };
  }

  /// Returns whether systemd still waits for this process to start.
  public static boolean isStarting() {
    return isStarting;
  }
}
