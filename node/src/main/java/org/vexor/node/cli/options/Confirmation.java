package org.vexor.node.cli.options;

import java.io.IOException;
import java.io.PrintWriter;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;

/// Asks the operator to confirm that the host is still reachable after the XDP program was attached
/// (`--xdp-confirm`). If the XDP program has disconnected the operator's SSH session, no
/// confirmation arrives, and the packet engine detaches the program after a timeout.
public final class Confirmation {
  private static final System.Logger LOG = System.getLogger(Confirmation.class.getName());

  private Confirmation() {}

  /// Prints the prompt if `engine` has attached XDP, even if that has reset the link, and confirms
  /// the engine when a line is entered.
  ///
  /// @param timeoutSeconds the timeout that the engine enforces; 0 disables the prompt
  public static void prompt(int timeoutSeconds, PacketEngine engine, PrintWriter messages) {
    if (timeoutSeconds == 0 || engine.report().device().isEmpty()) {
      return;
    }
    messages.println(
        "press Enter within "
            + timeoutSeconds
            + " s of the attach to keep AF_XDP; otherwise the XDP program is detached");
    messages.flush();
    Thread.ofPlatform()
        .daemon()
        .name("vexor-confirmation")
        .start(() -> awaitEnter(engine, messages));
  }

  /// Opens an engine, and prompts for its confirmation if `selection` requires one.
  public static PacketEngine open(Selection selection, PrintWriter messages) {
    PacketEngine engine = PacketEngines.open(selection);
    prompt(selection.confirmSeconds(), engine, messages);
    return engine;
  }

  private static void awaitEnter(PacketEngine engine, PrintWriter messages) {
    try {
      int nextByte;
      do {
        nextByte = System.in.read();
      } while (nextByte >= 0 && nextByte != '\n');
      if (nextByte == '\n') {
        PacketEngines.confirm(engine);
        messages.println("confirmed");
        messages.flush();
      }
    } catch (IOException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "--xdp-confirm: cannot read standard input: " + e.getMessage());
    }
  }
}
