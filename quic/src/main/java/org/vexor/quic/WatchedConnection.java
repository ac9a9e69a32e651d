package org.vexor.quic;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.vexor.quic.liveness.SilentPeer;

/// Adapts a [QuicConnection] to the interface that dead peer detection uses.
///
/// @param probe sends an ack-eliciting packet
record WatchedConnection(QuicConnection connection, QuicChannel channel, Runnable probe)
    implements SilentPeer.Connection {
  @Override
  public InetSocketAddress address() {
    return connection.remoteAddress();
  }

  @Override
  public boolean isPeerId(byte[] id) {
    return peerId().equals(Optional.of(new QuicConnectionAddress(id)));
  }

  /// Returns the peer's connection ID, which Netty exposes as the channel's remote address.
  @Override
  public Optional<QuicConnectionAddress> peerId() {
    return Optional.ofNullable(channel.remoteAddress());
  }

  /// Sends a liveness probe to the peer.
  @Override
  public void ask() {
    probe.run();
  }

  /// Closes the connection because the peer is considered dead.
  @Override
  public void gone(String reason) {
    connection.closeDeadPeer(reason);
  }
}
