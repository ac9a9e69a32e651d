package org.vexor.node.cli.run;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;

/// Asks the operator to confirm that the host is still reachable after the XDP program was attached
/// (`--xdp-confirm`). If the XDP program has disconnected the operator's SSH session, no
/// confirmation arrives, and the packet engine detaches the program after a timeout.
final class Confirmation {
  private static final System.Logger LOG = System.getLogger(Confirmation.class.getName());

  private Confirmation() {}

  /// Prints the prompt, and runs `onConfirmed` on another thread when a line is entered.
  ///
  /// @param timeoutSeconds the timeout to show in the prompt; this class does not enforce it
  static void prompt(
      int timeoutSeconds, InputStream input, PrintWriter messages, Runnable onConfirmed) {
    messages.println(
        "press Enter within "
            + timeoutSeconds
            + " s to keep AF_XDP; otherwise the XDP program is detached");
    messages.flush();
    Thread.ofPlatform()
        .daemon()
        .name("vexor-confirmation")
        .start(() -> awaitEnter(input, messages, onConfirmed));
  }

  private static void awaitEnter(InputStream input, PrintWriter messages, Runnable onConfirmed) {
    try {
      int nextByte;
      do {
        nextByte = input.read();
      } while (nextByte >= 0 && nextByte != '\n');
      if (nextByte == '\n') {
        onConfirmed.run();
        messages.println("confirmed: keeping AF_XDP");
        messages.flush();
      }
    } catch (IOException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "--xdp-confirm: cannot read standard input: " + e.getMessage());
    }
  }
}
