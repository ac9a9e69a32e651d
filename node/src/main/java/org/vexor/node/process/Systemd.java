package org.vexor.node.process;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.linux.process.NotifySocket;

/// The connection to the service manager that started this process. Thread-safe.
public final class Systemd {
  private static final Consumer<String> NOTIFIER = open(System.getenv("NOTIFY_SOCKET"));

  private Systemd() {}

  private static Consumer<String> open(@Nullable String path) {
    return path == null || path.isEmpty() ? _ -> {} : new NotifySocket(path).open();
  }

  /// Returns the sender of sd_notify(3) messages, which does nothing outside systemd. Its socket
  /// stays open, so that the watchdog is notified even while no file descriptor is free.
  public static Consumer<String> notifier() {
    return NOTIFIER;
  }
}
