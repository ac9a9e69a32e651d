package org.vexor.netty;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.util.concurrent.ThreadFactory;
import org.vexor.packet.PortException;

/// Creates event loops that each open a packet engine.
public final class PacketLoops {
  private PacketLoops() {}

  /// Creates a group of `count` event loops.
  ///
  /// @throws PortException if an engine cannot be opened
  public static EventLoopGroup create(int count, ThreadFactory threads, IoHandlerFactory handlers) {
    try {
      return new MultiThreadIoEventLoopGroup(count, threads, handlers);
    } catch (IllegalStateException e) {
      // Netty's own message omits the reason and the fix.
      throw e.getCause() instanceof PortException cause ? cause : e;
    }
  }
}
