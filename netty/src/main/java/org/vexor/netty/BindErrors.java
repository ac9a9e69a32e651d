package org.vexor.netty;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;

/// Describes failures to bind a TCP port.
public final class BindErrors {
  private BindErrors() {}

  /// Returns a message with the address, the cause and the fix.
  public static String describe(InetSocketAddress address, Throwable cause) {
    return "cannot bind TCP port %s: %s; choose another address or port"
        .formatted(NetUtil.toSocketAddressString(address), cause.getMessage());
  }
}
