package org.vexor.masque.channel;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandle;
import org.vexor.netty.IdleMode;
import org.vexor.netty.PacketIoHandler;
import org.vexor.packet.PacketEngine;

/// Serves a packet engine and Netty's epoll channels on one event loop, so that a tunnel's TCP
/// connection and its QUIC connection share a thread.
public final class SharedIoHandler implements IoHandler {
  private final IoHandler packets;
  private final EpollChannels channels;

  private SharedIoHandler(IoHandler packets, EpollChannels channels) {
    this.packets = packets;
    this.channels = channels;
  }

  /// Returns the factory of one event loop, which closes `engine`. Without epoll, as on macOS, the
  /// loop serves only the engine; see [TcpChannels#isEpoll].
  public static IoHandlerFactory newFactory(PacketEngine engine, IdleMode idleMode) {
    return executor -> {
      IoHandler packets = PacketIoHandler.newFactory(() -> engine, idleMode).newHandler(executor);
      if (Epoll.isAvailable()) {
        var channels = new EpollChannels(executor);
        if (engine.addDevice(channels)) {
          return new SharedIoHandler(packets, channels);
        }
        channels.close();
      }
      return packets;
    };
  }

  @Override
  public IoRegistration register(IoHandle handle) throws Exception {
    return handle instanceof EpollIoHandle epollHandle
        ? channels.register(epollHandle)
        : packets.register(handle);
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> type) {
    return EpollIoHandle.class.isAssignableFrom(type) || packets.isCompatible(type);
  }

  @Override
  public int run(IoHandlerContext context) {
    return packets.run(context);
  }

  @Override
  public void wakeup() {
    packets.wakeup();
  }

  @Override
  public void prepareToDestroy() {
    channels.closeChannels();
    packets.prepareToDestroy();
  }

  @Override
  public void destroy() {
    // Netty does not call prepareToDestroy if the loop terminates between iterations.
    channels.closeChannels();
    packets.destroy();
    channels.close();
  }
}
