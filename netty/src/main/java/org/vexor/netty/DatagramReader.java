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
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketPort;

/// Delivers the datagrams that a port receives to its channel's pipeline. It follows Netty's read
/// semantics: a read loop is a series of `channelRead` calls followed by one `channelReadComplete`,
/// and while auto-read is off, datagrams are queued until `read()` is called. Confined to the event
/// loop, except for the drop counters.
final class DatagramReader implements DatagramHandler {
  /// The number of queued datagrams that may hold a receive buffer of the engine; further ones are
  /// copied. It is a quarter of the default buffers, which leaves the rest for other channels.
  private static final int MAX_QUEUED_FRAMES = 1024;

  /// What a queued datagram counts against SO_RCVBUF besides its payload.
  static final int QUEUED_OVERHEAD_BYTES = 128;

  private final PacketDatagramChannel channel;
  private final ArrayDeque<DatagramPacket> queued = new ArrayDeque<>();
  private final Runnable drain = this::drain;
  private InetSocketAddress local = new InetSocketAddress(0);

  /// The last result of [#recipient], cached with the two halves of its 128-bit IP address so that
  /// consecutive datagrams to the same address allocate nothing.
  private InetSocketAddress lastRecipient = local;

  private long lastRecipientHigh;
  private long lastRecipientLow;
  private boolean alwaysReportBoundAddress;
  private Optional<Endpoint> peer = Optional.empty();
  private long queuedBytes;
  private boolean inReadLoop;
  private boolean readPending;
  private boolean drainScheduled;
  private boolean portUnreachablePending;
  private volatile long droppedFromOthers;
  private volatile long droppedUnread;

  DatagramReader(PacketDatagramChannel channel) {
    this.channel = channel;
  }

  /// Sets the address to which the channel is bound.
  ///
  /// @param always whether to report this address as the recipient of every datagram, even if the
  ///   datagram's actual destination address is known
  void local(InetSocketAddress address, boolean always) {
    local = address;
    alwaysReportBoundAddress = always;
    lastRecipientHigh = 0;
    lastRecipientLow = 0;
  }

  /// Restricts delivery to datagrams from `connectedPeer`. An empty value lifts the restriction.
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
  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the event loop writes the counters.
  public void onDatagram(PacketPort port, Datagram datagram) {
    if (peer.isPresent() && !isFrom(peer.get(), datagram)) {
      droppedFromOthers++;
      return;
    }
    if (!queued.isEmpty()) {
      drain();
    }
    if (queued.isEmpty() && isReading()) {
      deliver(message(datagram, true));
    } else if (queuedBytes < channel.config().getReceiveBufferSize()) {
      queuedBytes += datagram.length() + QUEUED_OVERHEAD_BYTES;
      queued.add(message(datagram, queued.size() < MAX_QUEUED_FRAMES));
    } else {
      port.counters().dropped(DropReason.RECEIVE_BUFFER_FULL, 1);
      droppedUnread++;
    }
  }

  /// Reports an ICMP port unreachable error from the connected peer. As with a kernel socket, it is
  /// reported to the pipeline at once if the channel is reading, and otherwise fails the next
  /// write.
  @Override
  public void onPeerRefused(PacketPort port) {
    if (isReading()) {
      channel.pipeline().fireExceptionCaught(portUnreachable());
    } else {
      portUnreachablePending = true;
    }
  }

  @Override
  public void onUndelivered(PacketPort port, Endpoint to, ByteBuffer quoted) {
    var copy = ByteBuffer.allocate(quoted.remaining()).put(quoted).flip().asReadOnlyBuffer();
    channel.pipeline().fireUserEventTriggered(new UndeliveredDatagram(to.toSocketAddress(), copy));
  }

  /// Returns and clears the port unreachable error that has not been reported yet, if any. The
  /// caller fails the next write with it.
  Optional<PortUnreachableException> takePendingError() {
    if (!portUnreachablePending) {
      return Optional.empty();
    }
    portUnreachablePending = false;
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

  /// Wraps a datagram's buffer in a packet. Copies the payload if `mayRetain` is false, or the
  /// engine is too short of buffers to lend this one.
  private DatagramPacket message(Datagram datagram, boolean mayRetain) {
    PacketLoop loop = channel.loop();
    InetSocketAddress sender =
        loop.peers().address(datagram.sourceHigh(), datagram.sourceLow(), datagram.sourcePort());
    long frame = mayRetain ? datagram.retain() : Datagram.NOT_RETAINED;
    if (frame != Datagram.NOT_RETAINED) {
      return loop.framePool().borrow(datagram, frame, recipient(datagram), sender);
    }
    ByteBuf copy = channel.alloc().directBuffer(datagram.length());
    copy.writeBytes(
        datagram.segment().asSlice(datagram.offset(), datagram.length()).asByteBuffer());
    return new DatagramPacket(copy, recipient(datagram), sender);
  }

  /// Returns the recipient to report for a datagram. That is its destination address if known, so
  /// that a channel bound to the wildcard address learns which local address the sender used.
  /// Otherwise it is the bound address.
  private InetSocketAddress recipient(Datagram datagram) {
    long high = datagram.targetHigh();
    long low = datagram.targetLow();
    if (alwaysReportBoundAddress || (high | low) == 0) {
      return local;
    }
    if (low != lastRecipientLow || high != lastRecipientHigh) {
      lastRecipientHigh = high;
      lastRecipientLow = low;
      lastRecipient = new Endpoint(high, low, local.getPort()).toSocketAddress();
    }
    return lastRecipient;
  }

  /// Handles `Channel.read()`: requests one read, and schedules the delivery of queued datagrams.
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
    while (!queued.isEmpty() && isReading()) {
      DatagramPacket message = queued.remove();
      queuedBytes -= message.content().readableBytes() + QUEUED_OVERHEAD_BYTES;
      deliver(message);
    }
    completeRead();
  }

  private boolean isReading() {
    return inReadLoop || readPending || channel.config().isAutoRead();
  }

  private void deliver(DatagramPacket message) {
    ExtendedHandle allocatorHandle = allocatorHandle();
    if (!inReadLoop) {
      inReadLoop = true;
      allocatorHandle.reset(channel.config());
      channel.registration().requestReadComplete();
    }
    readPending = false;
    int length = message.content().readableBytes();
    allocatorHandle.incMessagesRead(1);
    allocatorHandle.attemptedBytesRead(length);
    allocatorHandle.lastBytesRead(length);
    channel.pipeline().fireChannelRead(message);
    // The handle ends a read loop at its message limit or, with auto-read off, after one message.
    if (inReadLoop && !allocatorHandle.continueReading(UncheckedBooleanSupplier.TRUE_SUPPLIER)) {
      completeRead();
    }
  }

  /// Returns the allocator handle, which limits the messages per read loop. The cast is safe
  /// because all of Netty's allocators create an `ExtendedHandle`.
  private ExtendedHandle allocatorHandle() {
    return (ExtendedHandle) channel.unsafe().recvBufAllocHandle();
  }

  /// Fires `channelReadComplete` if a read loop is in progress.
  void completeRead() {
    if (inReadLoop) {
      inReadLoop = false;
      allocatorHandle().readComplete();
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
