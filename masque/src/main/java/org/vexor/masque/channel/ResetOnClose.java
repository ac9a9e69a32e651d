package org.vexor.masque.channel;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;

/// Chooses whether closing a TCP socket sends a reset or a FIN. The choice also holds if the
/// process is killed. Call these methods on the channel's event loop.
public final class ResetOnClose {
  private ResetOnClose() {}

  public static void set(Channel channel, boolean isEnabled) {
    if (channel.isOpen()) {
      boolean _ = channel.config().setOption(ChannelOption.SO_LINGER, isEnabled ? 0 : -1);
    }
  }

  /// Closes the channel with a reset.
  public static void close(Channel channel) {
    set(channel, true);
    var _ = channel.close();
  }
}
