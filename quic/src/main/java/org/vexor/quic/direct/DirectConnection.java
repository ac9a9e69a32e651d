package org.vexor.quic.direct;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.Endpoint;
import org.vexor.quic.quiche.ChannelCalls;
import org.vexor.quic.quiche.QuicheCalls;

/// An established connection on the straight way. Event loop only.
public final class DirectConnection {
  /// Where a connection's channel keeps it, once the handshake is done.
  public static final AttributeKey<DirectConnection> KEY =
      AttributeKey.valueOf(DirectConnection.class, "direct");

  private final QuicChannel channel;
  private final Object connection;
  private final Optional<DatagramSink> sink;
  private @Nullable ByteBuffer receiveInfo;
  private long receiveInfoAddress;

  /// The keys of this connection in the table of [PacketIntake].
  final List<Long> idKeys = new ArrayList<>(1);

  /// Packets came in this turn.
  boolean touched;

  /// Datagrams came in this turn.
  boolean heard;

  /// Something was given to quiche since packets were made of what it has.
  private boolean unsent;

  /// Where the last packet went, as quiche has it, and as the port has it.
  long destinationStart;

  long destinationMiddle;
  long destinationNext;
  int destinationEnd;
  Optional<Endpoint> destination = Optional.empty();

  /// Where the connection began.
  private final InetSocketAddress first;

  /// Where its peer has moved to.
  private volatile @Nullable InetSocketAddress now;

  /// See [#establish], which also lets the channel keep it.
  ///
  /// @param channel whose QUIC connection there is already
  /// @param sink takes its datagrams; without one they are Netty's
  public DirectConnection(QuicChannel channel, Optional<DatagramSink> sink) {
    this.channel = channel;
    this.connection = QuicheCalls.connection(channel);
    this.first = (InetSocketAddress) channel.remoteSocketAddress();
    this.sink = sink;
  }

  /// That of a channel, which keeps it.
  ///
  /// @param channel whose QUIC connection there is already
  /// @param sink takes its datagrams; without one they are Netty's
  public static DirectConnection establish(QuicChannel channel, Optional<DatagramSink> sink) {
    var connection = new DirectConnection(channel, sink);
    channel.attr(KEY).set(connection);
    return connection;
  }

  /// Where quiche has the connection; -1 when it is gone.
  public long address() {
    return QuicheCalls.address(connection);
  }

  InetSocketAddress first() {
    return first;
  }

  /// See [MovedPeers].
  void moved(@Nullable InetSocketAddress to) {
    now = to;
    destination = Optional.empty();
  }

  /// Where the peer is, if it has moved. Any thread.
  Optional<InetSocketAddress> movedTo() {
    return Optional.ofNullable(now);
  }

  /// The address by which quiche knows a packet's sender.
  InetSocketAddress known(InetSocketAddress sender) {
    InetSocketAddress place = now;
    if (place == null) {
      return sender;
    }
    if (sender.equals(first)) {
      // It is back.
      moved(null);
    }
    return sender.equals(place) ? first : sender;
  }

  /// Where a packet goes that quiche made for this address.
  InetSocketAddress place(InetSocketAddress known) {
    InetSocketAddress place = now;
    return place != null && known.equals(first) ? place : known;
  }

  /// Something was given to quiche that is to be made packets of.
  public void given() {
    unsent = true;
  }

  /// Whether something was given and no packets were made since.
  public boolean isUnsent() {
    return unsent;
  }

  /// Packets were made of all that was given, or will be when Netty's turn ends.
  public void sent() {
    unsent = false;
  }

  public QuicChannel channel() {
    return channel;
  }

  Object connection() {
    return connection;
  }

  Optional<DatagramSink> sink() {
    return sink;
  }

  /// Resolved on first use, because only direct packet I/O needs it.
  ByteBuffer receiveInfo() {
    if (receiveInfo == null) {
      receiveInfo = ChannelCalls.receiveInfo(connection);
      receiveInfoAddress = ChannelCalls.address(receiveInfo);
    }
    return receiveInfo;
  }

  /// Valid after [#receiveInfo].
  long receiveInfoAddress() {
    return receiveInfoAddress;
  }
}
