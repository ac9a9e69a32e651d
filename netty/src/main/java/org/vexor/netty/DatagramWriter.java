package org.vexor.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.EmptyByteBuf;
import io.netty.channel.AddressedEnvelope;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.unix.SegmentedDatagramPacket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NotYetConnectedException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.Endpoint;
import org.vexor.packet.LinkLocalCheck;
import org.vexor.packet.PacketPort;

/// Copies a channel's flushed messages to its port. Confined to the event loop.
final class DatagramWriter {
  /// The result of [#write].
  enum Outcome {
    /// All flushed messages were written.
    DONE,
    /// The port's send queue is full; the remaining messages wait until it has space again.
    FULL,
    /// The message limit of this call was reached, and more messages remain.
    LIMIT
  }

  /// The source address that leaves the choice to the port.
  private static final Endpoint ANY_SOURCE = new Endpoint(0, 0, 0);

  private final PacketDatagramChannel channel;
  private final LinkLocalCheck linkLocalCheck = new LinkLocalCheck();
  private Optional<Endpoint> peer = Optional.empty();

  private final ReservationByteBuf sendBuffer = new ReservationByteBuf();

  /// For a `SegmentedDatagramPacket`, which is sent as several datagrams: the number of its bytes
  /// that have been written so far.
  private int writtenBytes;

  DatagramWriter(PacketDatagramChannel channel) {
    this.channel = channel;
  }

  /// Sets the connected peer, which is the destination of messages that have no recipient.
  void peer(Optional<Endpoint> to) {
    peer = to;
  }

  /// Writes flushed messages, and fails the promise of each one that cannot be sent.
  ///
  /// @param limit the maximum number of messages to write
  /// @param pendingError if present, the first message fails with this error instead of being sent
  Outcome write(ChannelOutboundBuffer in, int limit, Optional<? extends IOException> pendingError) {
    Optional<? extends IOException> error = pendingError;
    for (int count = 0; count < limit; count++) {
      Object message = in.current();
      if (message == null) {
        return Outcome.DONE;
      }
      try {
        if (error.isPresent()) {
          throw error.get();
        }
        if (!commit(message)) {
          return Outcome.FULL;
        }
        boolean _ = in.remove();
      } catch (IOException | RuntimeException e) {
        // Fail only this message; the others may have different recipients.
        boolean _ = in.remove(e);
      }
      writtenBytes = 0;
      error = Optional.empty();
    }
    return in.isEmpty() ? Outcome.DONE : Outcome.LIMIT;
  }

  /// Queues a message on the port.
  ///
  /// @return false if the port is full, in which case the message must be retried later
  private boolean commit(Object message) throws IOException {
    if (message instanceof AddressedEnvelope<?, ?> envelope) {
      // The channel's filterOutboundMessage guarantees these types.
      var content = (ByteBuf) envelope.content();
      var recipient = (InetSocketAddress) envelope.recipient();
      Endpoint to = recipient == null ? peer() : channel.loop().peers().endpoint(recipient);
      int segmentBytes =
          envelope instanceof SegmentedDatagramPacket segmented
              ? segmented.segmentSize()
              : Integer.MAX_VALUE;
      return commit(content, segmentBytes, to, source((InetSocketAddress) envelope.sender()));
    }
    // Netty replaces a cancelled write with an empty buffer, which must not be sent.
    return message instanceof EmptyByteBuf
        || commit((ByteBuf) message, Integer.MAX_VALUE, peer(), ANY_SOURCE);
  }

  /// Returns the source address that a message requests through its sender, or [#ANY_SOURCE] if it
  /// requests none. The port uses a requested address only if it belongs to this host.
  private Endpoint source(@Nullable InetSocketAddress sender) {
    return sender == null || sender.isUnresolved() || sender.getAddress().isAnyLocalAddress()
        ? ANY_SOURCE
        : channel.loop().peers().endpoint(sender);
  }

  private Endpoint peer() {
    return peer.orElseThrow(NotYetConnectedException::new);
  }

  /// Queues `content` on the port as datagrams of at most `segmentBytes` each, resuming at
  /// [#writtenBytes].
  ///
  /// @return false if the port is full
  private boolean commit(ByteBuf content, int segmentBytes, Endpoint to, Endpoint source)
      throws IOException {
    PacketPort port = channel.portTo(to);
    if (port.localEndpoint().isIpv4() != to.isIpv4() || to.port() == 0) {
      throw new SocketException(
          "port "
              + port.localEndpoint()
              + " cannot send to "
              + to
              + ": the destination needs a nonzero port and the same address family");
    }
    if (linkLocalCheck.isAmbiguous(to.high())) {
      throw new SocketException(
          "cannot send to "
              + to
              + ": several interfaces have a link-local address, and this channel has no scope ID to select one; use a global address, or NioDatagramChannel");
    }
    int length = content.readableBytes();
    do {
      int bytes = Math.min(segmentBytes, length - writtenBytes);
      long offset = reserve(port, bytes);
      if (offset == PacketPort.FULL) {
        return false;
      }
      checkReservation(offset, bytes, port);
      copy(content, content.readerIndex() + writtenBytes, port, offset, bytes);
      port.commit(bytes, to.high(), to.low(), to.port(), source.high(), source.low());
      writtenBytes += bytes;
    } while (writtenBytes < length);
    return true;
  }

  /// Reserves send space. If the port is full, flushes it and tries once more.
  private static long reserve(PacketPort port, int bytes) {
    long offset = port.reserve(bytes);
    return offset == PacketPort.FULL && port.flush() > 0 ? port.reserve(bytes) : offset;
  }

  private static void checkReservation(long offset, int bytes, PacketPort port) throws IOException {
    if (offset == PacketPort.TOO_LARGE) {
      throw new IOException(
          "a datagram of "
              + bytes
              + " bytes exceeds the maximum of "
              + port.maxPayloadBytes()
              + " on port "
              + port.localEndpoint()
              + "; send smaller datagrams, or raise the engine's maxPayloadBytes");
    }
    if (offset < 0) {
      throw new ClosedChannelException();
    }
  }

  private void copy(ByteBuf content, int index, PacketPort port, long offset, int bytes) {
    sendBuffer.wrap(port.sendSegment(), offset, bytes);
    try {
      content.getBytes(index, sendBuffer, 0, bytes);
    } catch (RuntimeException e) {
      port.cancel();
      throw e;
    }
  }
}
