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

/// The state that an established connection needs for direct packet I/O, in which packets bypass
/// Netty's pipeline and go straight to and from quiche, the QUIC library. Event loop only.
public final class DirectConnection {
  /// The channel attribute that holds a connection's instance. It is set when the handshake is
  /// complete.
  public static final AttributeKey<DirectConnection> KEY =
      AttributeKey.valueOf(DirectConnection.class, "direct");

  private final QuicChannel channel;
  private final Object connection;
  private final Optional<DatagramSink> sink;
  private @Nullable ByteBuffer receiveInfo;
  private long receiveInfoAddress;

  /// The keys under which [PacketIntake] has stored this connection in its connection ID table.
  final List<Long> idKeys = new ArrayList<>(1);

  /// Whether the connection is part of the current read batch.
  boolean isInBatch;

  /// Whether datagrams arrived in the current read batch.
  boolean receivedDatagrams;

  /// Whether data was passed to quiche since packets were last generated.
  private boolean unsent;

  /// The native `sockaddr` to which quiche addressed the last packet, split into four words: this
  /// field holds bytes 0 to 7, and the next three hold the rest of an IPv6 address structure.
  /// [PacketOutlet] compares the words to detect a new destination without decoding the address.
  long sockaddrWord0;

  long sockaddrWord1;
  long sockaddrWord2;
  int sockaddrWord3;

  /// The decoded destination of the last packet, or empty if it must be decoded again.
  Optional<Endpoint> destination = Optional.empty();

  /// The peer's address during the handshake.
  private final InetSocketAddress initialAddress;

  /// The peer's address after a migration, or null.
  private volatile @Nullable InetSocketAddress migratedAddress;

  /// Creates the state without attaching it to the channel; see [#establish].
  ///
  /// @param channel a channel whose quiche connection exists
  /// @param sink receives the datagrams; without one they go through Netty's pipeline
  public DirectConnection(QuicChannel channel, Optional<DatagramSink> sink) {
    this.channel = channel;
    this.connection = QuicheCalls.connection(channel);
    this.initialAddress = (InetSocketAddress) channel.remoteSocketAddress();
    this.sink = sink;
  }

  /// Creates the state, and stores it in the channel's [#KEY] attribute.
  ///
  /// @param channel a channel whose quiche connection exists
  /// @param sink receives the datagrams; without one they go through Netty's pipeline
  public static DirectConnection establish(QuicChannel channel, Optional<DatagramSink> sink) {
    var connection = new DirectConnection(channel, sink);
    channel.attr(KEY).set(connection);
    return connection;
  }

  /// Returns the native address of quiche's connection, or -1 once it is freed.
  public long address() {
    return QuicheCalls.address(connection);
  }

  InetSocketAddress initialAddress() {
    return initialAddress;
  }

  /// Records the peer's new address after a migration, or null if the peer is back at its initial
  /// address. See [MigratedPeers].
  void setMigratedAddress(@Nullable InetSocketAddress newAddress) {
    migratedAddress = newAddress;
    destination = Optional.empty();
  }

  /// Returns the peer's address if it has migrated. Thread-safe.
  Optional<InetSocketAddress> migratedAddress() {
    return Optional.ofNullable(migratedAddress);
  }

  /// Maps a packet's source to the address by which quiche knows the peer. For a migrated peer,
  /// that is still the initial address. A packet from the initial address also clears the recorded
  /// migration.
  InetSocketAddress quicheAddress(InetSocketAddress sender) {
    InetSocketAddress wireAddress = migratedAddress;
    if (wireAddress == null) {
      return sender;
    }
    if (sender.equals(initialAddress)) {
      // The peer has migrated back.
      setMigratedAddress(null);
    }
    return sender.equals(wireAddress) ? initialAddress : sender;
  }

  /// Maps a destination chosen by quiche to the peer's actual address.
  InetSocketAddress wireAddress(InetSocketAddress quicheAddress) {
    InetSocketAddress wireAddress = migratedAddress;
    return wireAddress != null && quicheAddress.equals(initialAddress)
        ? wireAddress
        : quicheAddress;
  }

  /// Marks the connection as having unsent data. Called after data was passed to quiche.
  public void given() {
    unsent = true;
  }

  /// Returns whether quiche has data for which no packets have been generated yet.
  public boolean isUnsent() {
    return unsent;
  }

  /// Clears the mark for unsent data. Called when packets have been generated, or will be at the
  /// end of Netty's read batch.
  public void sent() {
    unsent = false;
  }

  public QuicChannel channel() {
    return channel;
  }

  /// Returns Netty's package-private wrapper of quiche's connection.
  Object connection() {
    return connection;
  }

  Optional<DatagramSink> sink() {
    return sink;
  }

  /// Returns the connection's `quiche_recv_info`, which holds the addresses of a received packet.
  /// It is looked up on first use, because it is not needed if direct packet I/O is disabled.
  ByteBuffer receiveInfo() {
    if (receiveInfo == null) {
      receiveInfo = ChannelCalls.receiveInfo(connection);
      receiveInfoAddress = ChannelCalls.address(receiveInfo);
    }
    return receiveInfo;
  }

  /// Returns the native address of the `quiche_recv_info`. [#receiveInfo] must have been called
  /// first.
  long receiveInfoAddress() {
    return receiveInfoAddress;
  }
}
