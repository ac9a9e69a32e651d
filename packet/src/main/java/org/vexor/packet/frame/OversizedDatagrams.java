package org.vexor.packet.frame;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.vexor.packet.DropReason;
import org.vexor.packet.OptionName;
import org.vexor.packet.PacketPort;

/// Reports received datagrams that exceed a port's maximum payload.
public final class OversizedDatagrams {
  private static final Logger LOG = System.getLogger(OversizedDatagrams.class.getName());

  private OversizedDatagrams() {}

  /// Counts one, and logs the port's first. The command logs none, because its protocols set the
  /// limits, and its status shows the drops.
  public static void drop(PacketPort port) {
    if (port.counters().dropped(DropReason.RECEIVE_TRUNCATED) == 0 && !OptionName.isCommand()) {
      LOG.log(
          Level.WARNING,
          "UDP port %s dropped a datagram above %s bytes, and counts further ones as RECEIVE_TRUNCATED; to receive them, raise EngineOptions.maxPayloadBytes"
              .formatted(port.localEndpoint(), port.maxPayloadBytes()));
    }
    port.counters().dropped(DropReason.RECEIVE_TRUNCATED, 1);
  }
}
