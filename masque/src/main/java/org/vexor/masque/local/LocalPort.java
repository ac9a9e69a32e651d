package org.vexor.masque.local;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import java.util.Map;
import org.vexor.quic.DatagramTransport;

/// Helpers for the local UDP port on which applications send datagrams and receive replies.
final class LocalPort {
  /// The channel becomes unwritable when 512 KiB of replies are queued, which is a few hundred
  /// full-size datagrams. It becomes writable again below 128 KiB.
  static final WriteBufferWaterMark WRITE_WATER_MARK =
      new WriteBufferWaterMark(128 << 10, 512 << 10);

  private LocalPort() {}

  /// Binds a datagram channel.
  static ChannelFuture bind(
      DatagramTransport transport, InetSocketAddress address, ChannelHandler handler) {
    var bootstrap =
        new Bootstrap()
            .group(transport.loops())
            .channelFactory(transport.channels())
            .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_WATER_MARK)
            .handler(handler);
    for (Map.Entry<ChannelOption<?>, Object> option : transport.options().entrySet()) {
      setOption(bootstrap, option.getKey(), option.getValue());
    }
    return bootstrap.bind(address);
  }

  @SuppressWarnings("unchecked") // the transport checked the type of each option value
  private static <T> void setOption(Bootstrap bootstrap, ChannelOption<T> option, Object value) {
    bootstrap.option(option, (T) value);
  }

  /// Copies a received payload so that it can be queued. The original cannot be retained, because
  /// it either is valid only during the callback, or occupies one of the packet engine's few
  /// receive buffers.
  static ByteBuf copy(Channel channel, ByteBuf payload) {
    int length = payload.readableBytes();
    return channel
        .alloc()
        .directBuffer(Math.max(1, length))
        .writeBytes(payload, payload.readerIndex(), length);
  }

  /// Queues a reply without flushing, or drops it if the channel is not writable. Takes ownership
  /// of `payload`. Thread-safe.
  static void send(
      Channel channel, ByteBuf payload, InetSocketAddress recipient, ListenerCounters counters) {
    if (channel.isWritable()) {
      counters.payloadsIn.increment();
      var _ = channel.write(new DatagramPacket(payload, recipient));
    } else {
      payload.release();
      counters.droppedIn.increment();
    }
  }
}
