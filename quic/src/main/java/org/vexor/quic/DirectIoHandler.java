package org.vexor.quic;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DatagramPacket;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.vexor.netty.PacketDatagramChannel;
import org.vexor.netty.UndeliveredDatagram;
import org.vexor.quic.direct.DirectConnection;
import org.vexor.quic.direct.MigratedPeers;
import org.vexor.quic.direct.PacketIntake;
import org.vexor.quic.direct.PacketOutlet;
import org.vexor.quic.liveness.DeadPeerDetector;
import org.vexor.quic.message.ReadBatchListener;
import org.vexor.quic.quiche.QuicheCalls;

/// The handler in front of a datagram channel's QUIC codec. If direct packet I/O is enabled, it
/// makes packets of established connections bypass the codec and go straight to quiche, the QUIC
/// library.
///
/// A read batch is a group of packets that the event loop reads together. At the end of each batch,
/// this handler calls the [ReadBatchListener] of each connection that received packets, before the
/// connection's outgoing packets are sent. It then resumes the blocked datagram senders, because
/// the batch may have contained acknowledgements that open a congestion window, and Netty has no
/// event for that. Event loop only.
final class DirectIoHandler extends ChannelDuplexHandler {
  private final Queue<DatagramSender> blockedSenders = new ArrayDeque<>();
  private final PacketIntake intake = new PacketIntake();
  private final MigratedPeers migratedPeers = new MigratedPeers();
  private final DeadPeerDetector deadPeerDetector = new DeadPeerDetector(System::nanoTime);

  /// Writes outgoing packets directly to the UDP port. It is present only if the channel runs on a
  /// Vexor packet engine and direct packet I/O is enabled.
  private Optional<PacketOutlet> outlet = Optional.empty();

  private final boolean directIo;
  private final Runnable endBatch = this::endBatch;
  private @Nullable ChannelHandlerContext handlerContext;
  private boolean isBatchEndScheduled;

  DirectIoHandler(boolean directIo) {
    this.directIo = directIo;
  }

  /// Returns whether direct packet I/O is enabled. If it is not, all packets go through the codec.
  boolean directIo() {
    return directIo;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    if (directIo && context.channel() instanceof PacketDatagramChannel packetChannel) {
      outlet = Optional.of(new PacketOutlet(packetChannel.portWriter()));
      handlerContext = context;
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    if (context.channel() instanceof PacketDatagramChannel packetChannel) {
      // Enable generic receive offload (GRO). Peers often send a series of packets of equal size,
      // which the kernel can then deliver more cheaply in one buffer.
      boolean _ = packetChannel.config().enableGro();
    }
    context.fireChannelActive();
  }

  /// Returns the dead peer detector of this channel.
  DeadPeerDetector deadPeerDetector() {
    return deadPeerDetector;
  }

  /// Registers a blocked sender, to be resumed after the next read batch or change of the channel's
  /// writability. The sender must not be registered already.
  void resumeLater(DatagramSender sender) {
    blockedSenders.add(sender);
  }

  /// Sends a connection's pending packets through [#outlet], if it is present. All packets that are
  /// left, for example because the port's send buffer is full, are sent through Netty. During a
  /// read batch, Netty defers them to the end of the batch.
  void flush(DirectConnection connection) {
    outlet.ifPresent(packetOutlet -> packetOutlet.send(connection));
    connection.sent();
    QuicheCalls.sendAndFlush(connection.channel());
  }

  /// Holds a connection's packets until the event loop has handled its pending I/O, and then sends
  /// them through [#outlet]. Without an outlet, it does nothing.
  void deferSend(DirectConnection connection) {
    if (handlerContext == null) {
      return;
    }
    intake.addToBatch(connection, handlerContext.pipeline().last());
    if (!isBatchEndScheduled) {
      isBatchEndScheduled = true;
      handlerContext.executor().execute(endBatch);
    }
  }

  private void endBatch() {
    isBatchEndScheduled = false;
    if (handlerContext != null && !handlerContext.isRemoved() && !intake.isBatchEmpty()) {
      channelReadComplete(handlerContext);
    }
  }

  /// Like [#flush], but if [#outlet] is present, also flushes the UDP port to reduce latency. The
  /// packets written to the outlet then leave before Netty updates the connection's timers and
  /// before the event loop's other tasks run.
  void flushNow(DirectConnection connection) {
    if (outlet.isPresent()) {
      outlet.get().sendNow(connection);
    }
    connection.sent();
    QuicheCalls.sendAndFlush(connection.channel());
  }

  /// Returns the address translation for peers that have migrated to another address.
  MigratedPeers migratedPeers() {
    return migratedPeers;
  }

  /// Removes a closed connection from the connection ID cache of [PacketIntake].
  void removeConnection(DirectConnection connection) {
    intake.forget(connection);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof DatagramPacket packet) {
      migratedPeers.onPacket(packet.sender());
      // `last()` is the QUIC codec, which is always the last handler of a datagram channel.
      if (directIo && intake.take(packet, context.pipeline().last())) {
        return;
      }
    }
    context.fireChannelRead(message);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    var _ = context.write(migratedPeers.forward(message), promise);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    intake.endReadBatch(context.pipeline().last());
    ReadBatchListener.notifyListeners(context.pipeline().last());
    intake.send(outlet);
    context.fireChannelReadComplete();
    resumeBlocked();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    if (event instanceof UndeliveredDatagram(var destination, var quotedPacket)) {
      deadPeerDetector.undelivered(destination, quotedPacket);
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
    for (int remaining = blockedSenders.size(); remaining > 0; remaining--) {
      DatagramSender next = blockedSenders.poll();
      if (next != null) {
        next.resume();
      }
    }
  }
}
