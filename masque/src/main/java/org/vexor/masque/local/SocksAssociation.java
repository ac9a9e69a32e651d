package org.vexor.masque.local;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.uri.UdpTarget;

/// A SOCKS UDP association, which lasts as long as its TCP connection (RFC 1928 §7). It has one
/// tunnel per pair of client port and target. Confined to the UDP port's event loop.
///
/// Datagrams are accepted from any port of the IP address that opened the TCP connection. The
/// source port that the UDP ASSOCIATE request declares is ignored, because many clients put the
/// target's port in that field.
final class SocksAssociation extends SimpleChannelInboundHandler<DatagramPacket> {
  private final SocksServices services;
  private final InetAddress clientAddress;
  private @Nullable TunnelTable<Flow> tunnels;

  /// The key of a tunnel: the client's UDP address and the target.
  private record Flow(InetSocketAddress sender, UdpTarget target) {}

  private SocksAssociation(SocksServices services, InetAddress clientAddress) {
    this.services = services;
    this.clientAddress = clientAddress;
  }

  /// Binds the association's UDP port, which is closed when `controlChannel` closes.
  ///
  /// @param controlChannel the client's TCP connection
  /// @param callback called on the UDP port's event loop with the bound address, or with empty if
  ///   binding failed
  static void open(
      SocksServices services,
      Channel controlChannel,
      Consumer<Optional<InetSocketAddress>> callback) {
    var remoteAddress = (InetSocketAddress) controlChannel.remoteAddress();
    var localAddress = (InetSocketAddress) controlChannel.localAddress();
    var association = new SocksAssociation(services, remoteAddress.getAddress());
    LocalPort.bind(services.udp(), new InetSocketAddress(localAddress.getAddress(), 0), association)
        .addListener(
            (ChannelFuture bindFuture) -> {
              if (bindFuture.isSuccess()) {
                closeOnDisconnect(controlChannel, bindFuture.channel());
                callback.accept(
                    Optional.of((InetSocketAddress) bindFuture.channel().localAddress()));
              } else {
                callback.accept(Optional.empty());
              }
            });
  }

  private static void closeOnDisconnect(Channel controlChannel, Channel udpChannel) {
    controlChannel
        .closeFuture()
        .addListener(
            _ -> {
              var _ = udpChannel.close();
            });
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    context
        .channel()
        .closeFuture()
        .addListener(
            _ -> {
              if (tunnels != null) {
                tunnels.close();
              }
            });
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
    InetSocketAddress sender = packet.sender();
    if (!sender.getAddress().equals(clientAddress)) {
      services.counters().unexpectedSenders.increment();
      return;
    }
    Optional<UdpTarget> target = SocksDatagram.read(packet.content());
    if (target.isEmpty()) {
      services.counters().malformed.increment();
      return;
    }
    send(context.channel(), new Flow(sender, target.get()), packet.content());
  }

  private void send(Channel udpChannel, Flow flow, ByteBuf payload) {
    if (tunnels == null) {
      tunnels = new TunnelTable<>(udpChannel.eventLoop(), services.limits(), services.counters());
    }
    tunnels.send(
        flow,
        () -> services.client().open(flow.target(), new Replies(udpChannel, flow)),
        LocalPort.copy(udpChannel, payload));
  }

  /// Counts a reply as dropped. On this channel, an exception means that sending a reply caused an
  /// ICMP error.
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    services.counters().droppedIn.increment();
  }

  /// Sends a tunnel's replies to the client, each prefixed with the SOCKS UDP header.
  private final class Replies extends LocalReplies {
    private final Channel udpChannel;
    private final Flow flow;
    private final byte[] header;

    private Replies(Channel udpChannel, Flow flow) {
      super(udpChannel, flow.sender(), flow.target(), services.counters(), services.listener());
      this.udpChannel = udpChannel;
      this.flow = flow;
      this.header = SocksDatagram.header(flow.target());
    }

    @Override
    public void payload(UdpTunnel tunnel, ByteBuf payload) {
      int length = payload.readableBytes();
      ByteBuf datagram =
          udpChannel
              .alloc()
              .directBuffer(header.length + length)
              .writeBytes(header)
              .writeBytes(payload, payload.readerIndex(), length);
      LocalPort.send(udpChannel, datagram, flow.sender(), services.counters());
    }
  }
}
