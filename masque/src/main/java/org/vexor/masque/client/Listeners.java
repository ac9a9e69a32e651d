package org.vexor.masque.client;

/// Calls users' state listeners. Thread-safe.
public final class Listeners {
  private static final System.Logger LOG = System.getLogger(Listeners.class.getName());

  private Listeners() {}

  /// Runs a listener and logs its exception, so that the caller still closes or reconnects.
  public static void call(Runnable listener) {
    try {
      listener.run();
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.WARNING, "a listener of the MASQUE client threw an exception", e);
    }
  }
}
