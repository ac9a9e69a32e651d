package org.vexor.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.RecvByteBufAllocator.ExtendedHandle;
import io.netty.channel.socket.DatagramPacket;
import io.netty.util.UncheckedBooleanSupplier;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import org.vexor.packet.Datagram;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketPort;

/// Delivers a port's datagrams to the channel pipeline with Netty's read semantics: a series of
/// `channelRead` calls followed by `channelReadComplete`, and nothing without `read()` while
/// auto-read is off. Confined to the event loop, except for the counters.
final class DatagramReader implements DatagramHandler {
  /// Maximum number of datagrams queued while auto-read is off; further ones are dropped. This is a
  /// quarter of an engine's default frames, so that the loop's other channels are not starved.
  static final int MAX_QUEUED = 1024;

  private final PacketDatagramChannel channel;
  private final ArrayDeque<DatagramPacket> queued = new ArrayDeque<>();
  private final Runnable drain = this::drain;
  private InetSocketAddress local = new InetSocketAddress(0);
  private InetSocketAddress target = local;
  private long targetHigh;
  private long targetLow;
  private boolean alwaysReportBoundAddress;
  private Optional<Endpoint> peer = Optional.empty();
  private boolean inReadLoop;
  private boolean readPending;
  private boolean drainScheduled;
  private boolean peerRefused;
  private volatile long droppedFromOthers;
  private volatile long droppedUnread;

  DatagramReader(PacketDatagramChannel channel) {
    this.channel = channel;
  }

  /// Sets the bound address.
  ///
  /// @param always whether to report it as the recipient even if a datagram's destination address
  ///   is known
  void local(InetSocketAddress address, boolean always) {
    local = address;
    alwaysReportBoundAddress = always;
    targetHigh = 0;
    targetLow = 0;
  }

  /// Restricts delivery to datagrams from one peer, or lifts the restriction if empty.
  void peer(Optional<Endpoint> connectedPeer) {
    peer = connectedPeer;
  }

  /// Returns the number of datagrams dropped because they were not from the connected peer.
  /// Thread-safe.
  long droppedFromOthers() {
    return droppedFromOthers;
  }

  /// Returns the number of datagrams dropped because the read queue was full. Thread-safe.
  long droppedUnread() {
    return droppedUnread;
  }

  @Override
  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the event loop writes.
  public void onDatagram(PacketPort port, Datagram datagram) {
    if (peer.isPresent() && !isFrom(peer.get(), datagram)) {
      droppedFromOthers++;
      return;
    }
    if (!queued.isEmpty()) {
      drain();
    }
    if (queued.isEmpty() && reading()) {
      deliver(message(datagram));
    } else if (queued.size() < MAX_QUEUED) {
      queued.add(message(datagram));
    } else {
      droppedUnread++;
    }
  }

  /// As with a kernel socket, the error is reported by the next read or write, whichever comes
  /// first.
  @Override
  public void onPeerRefused(PacketPort port) {
    if (reading()) {
      channel.pipeline().fireExceptionCaught(portUnreachable());
    } else {
      peerRefused = true;
    }
  }

  @Override
  public void onUndelivered(PacketPort port, Endpoint to, ByteBuffer quoted) {
    var copy = ByteBuffer.allocate(quoted.remaining()).put(quoted).flip().asReadOnlyBuffer();
    channel.pipeline().fireUserEventTriggered(new UndeliveredDatagram(to.toSocketAddress(), copy));
  }

  /// Returns and clears the pending port unreachable error, which fails the next write.
  Optional<PortUnreachableException> takePendingError() {
    if (!peerRefused) {
      return Optional.empty();
    }
    peerRefused = false;
    return Optional.of(portUnreachable());
  }

  private PortUnreachableException portUnreachable() {
    return new PortUnreachableException(
        "ICMP port unreachable from " + peer.map(Endpoint::toString).orElse("the peer"));
  }

  private static boolean isFrom(Endpoint peer, Datagram datagram) {
    return peer.low() == datagram.sourceLow()
        && peer.port() == datagram.sourcePort()
        && peer.high() == datagram.sourceHigh();
  }

  private DatagramPacket message(Datagram datagram) {
    PacketLoop loop = channel.loop();
    InetSocketAddress sender =
        loop.peers().address(datagram.sourceHigh(), datagram.sourceLow(), datagram.sourcePort());
    long frame = datagram.retain();
    if (frame != Datagram.NOT_RETAINED) {
      return loop.frames().borrow(datagram, frame, recipient(datagram), sender);
    }
    ByteBuf copy = channel.alloc().directBuffer(datagram.length());
    copy.writeBytes(
        datagram.segment().asSlice(datagram.offset(), datagram.length()).asByteBuffer());
    return new DatagramPacket(copy, recipient(datagram), sender);
  }

  /// Returns the datagram's destination address, which tells a wildcard-bound channel on a
  /// multihomed host which address was used.
  private InetSocketAddress recipient(Datagram datagram) {
    long high = datagram.targetHigh();
    long low = datagram.targetLow();
    if (alwaysReportBoundAddress || (high | low) == 0) {
      return local;
    }
    if (low != targetLow || high != targetHigh) {
      targetHigh = high;
      targetLow = low;
      target = new Endpoint(high, low, local.getPort()).toSocketAddress();
    }
    return target;
  }

  /// Handles `read()`.
  void beginRead() {
    readPending = true;
    if (!queued.isEmpty() && !drainScheduled) {
      drainScheduled = true;
      channel.eventLoop().execute(drain);
    }
  }

  /// Cancels a pending read when auto-read is turned off.
  void stopReading() {
    readPending = false;
  }

  private void drain() {
    drainScheduled = false;
    while (!queued.isEmpty() && reading()) {
      deliver(queued.remove());
    }
    completeRead();
  }

  private boolean reading() {
    return inReadLoop || readPending || channel.config().isAutoRead();
  }

  private void deliver(DatagramPacket message) {
    ExtendedHandle handle = handle();
    if (!inReadLoop) {
      inReadLoop = true;
      handle.reset(channel.config());
      channel.registration().requestReadComplete();
    }
    readPending = false;
    int length = message.content().readableBytes();
    handle.incMessagesRead(1);
    handle.attemptedBytesRead(length);
    handle.lastBytesRead(length);
    channel.pipeline().fireChannelRead(message);
    // The handle ends the read loop at its message limit, or after each message without auto-read.
    if (inReadLoop && !handle.continueReading(UncheckedBooleanSupplier.TRUE_SUPPLIER)) {
      completeRead();
    }
  }

  /// Returns the handle that limits messages per read loop. All of Netty's allocators return an
  /// extended one.
  private ExtendedHandle handle() {
    return (ExtendedHandle) channel.unsafe().recvBufAllocHandle();
  }

  /// Fires `channelReadComplete` if a read loop is in progress.
  void completeRead() {
    if (inReadLoop) {
      inReadLoop = false;
      handle().readComplete();
      channel.pipeline().fireChannelReadComplete();
    }
  }

  /// Releases the queued datagrams.
  void close() {
    while (!queued.isEmpty()) {
      boolean _ = queued.remove().release();
    }
  }
}
