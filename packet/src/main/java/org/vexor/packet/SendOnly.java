package org.vexor.packet;

/// Marks a port that only sends. AF_XDP does not receive for it, so the firewall need not admit
/// datagrams to it.
public final class SendOnly {
  public static final DatagramHandler HANDLER = (_, _) -> {};

  private SendOnly() {}
}
