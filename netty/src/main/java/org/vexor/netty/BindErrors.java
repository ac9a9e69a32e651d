package org.vexor.netty;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import org.vexor.linux.LibcMessages;

/// Describes failures to bind a TCP port.
public final class BindErrors {
  private BindErrors() {}

  /// Returns a message with the address, the cause and the fix.
  public static String describe(InetSocketAddress address, Throwable cause) {
    return "cannot bind TCP port %s: %s; choose another address or port"
        .formatted(
            NetUtil.toSocketAddressString(address),
            LibcMessages.withoutCall(String.valueOf(cause.getMessage())));
  }
}
