package org.vexor.quic;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DatagramPacket;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.vexor.netty.PacketDatagramChannel;
import org.vexor.netty.UndeliveredDatagram;
import org.vexor.quic.direct.DirectConnection;
import org.vexor.quic.direct.MovedPeers;
import org.vexor.quic.direct.PacketIntake;
import org.vexor.quic.direct.PacketOutlet;
import org.vexor.quic.message.TurnListener;
import org.vexor.quic.quiche.QuicheCalls;
import org.vexor.quic.silence.SilenceWatch;

/// The handler in front of a datagram channel's QUIC codec. It passes packets of established
/// connections directly to quiche.
///
/// At the end of a read batch it runs the connections' [TurnListener]s and writes their packets to
/// the port, before the codec responds. It then resumes blocked datagram senders, because Netty has
/// no event for acknowledgements that open a congestion window. Event loop only.
final class DirectIoHandler extends ChannelDuplexHandler {
  private final Queue<DatagramSender> blocked = new ArrayDeque<>();
  private final PacketIntake intake = new PacketIntake();
  private final MovedPeers movedPeers = new MovedPeers();
  private final SilenceWatch silence = new SilenceWatch(System::nanoTime);

  /// Present if the channel runs on a Vexor packet engine and direct packet I/O works.
  private Optional<PacketOutlet> outlet = Optional.empty();

  private final boolean directIo;

  DirectIoHandler(boolean directIo) {
    this.directIo = directIo;
  }

  boolean directIo() {
    return directIo;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    if (directIo && context.channel() instanceof PacketDatagramChannel packetChannel) {
      outlet = Optional.of(new PacketOutlet(packetChannel.portWriter()));
    }
  }

  /// Returns the dead peer detector of this channel.
  SilenceWatch silence() {
    return silence;
  }

  /// Resumes `sender` after the next read batch. It must not be waiting already.
  void retry(DatagramSender sender) {
    blocked.add(sender);
  }

  /// Sends a connection's pending packets. What does not fit into the port is left to Netty, which
  /// during a read batch sends it at the end.
  void flush(DirectConnection connection) {
    outlet.ifPresent(direct -> direct.send(connection));
    connection.sent();
    QuicheCalls.sendAndFlush(connection.channel());
  }

  MovedPeers movedPeers() {
    return movedPeers;
  }

  /// Removes a closed connection.
  void forget(DirectConnection connection) {
    intake.forget(connection);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof DatagramPacket packet) {
      movedPeers.heard(packet.sender());
      // The codec is the last handler of a datagram channel.
      if (directIo && intake.take(packet, context.pipeline().last())) {
        return;
      }
    }
    context.fireChannelRead(message);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    var _ = context.write(movedPeers.forward(message), promise);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    intake.turnOver(context.pipeline().last());
    TurnListener.tellAll(context.pipeline().last());
    intake.send(outlet);
    context.fireChannelReadComplete();
    resumeBlocked();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    if (event instanceof UndeliveredDatagram(var to, var quoted)) {
      silence.undelivered(to, quoted);
    } else {
      super.userEventTriggered(context, event);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    context.fireChannelWritabilityChanged();
    resumeBlocked();
  }

  private void resumeBlocked() {
    for (int left = blocked.size(); left > 0; left--) {
      DatagramSender next = blocked.poll();
      if (next != null) {
        next.resume();
      }
    }
  }
}
