package org.vexor.packet.internal;

import org.vexor.packet.DatagramHandler;

/// Marks a port that only sends. AF_XDP does not receive for it, so the firewall need not admit it.
public final class SendOnly {
  public static final DatagramHandler HANDLER = (_, _) -> {};

  private SendOnly() {}
}
