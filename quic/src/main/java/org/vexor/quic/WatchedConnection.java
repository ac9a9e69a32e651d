package org.vexor.quic;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.vexor.quic.silence.SilentPeer;

/// Adapts a connection for dead peer detection.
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

  @Override
  public Optional<QuicConnectionAddress> peerId() {
    return Optional.ofNullable(channel.remoteAddress());
  }

  @Override
  public void ask() {
    probe.run();
  }

  @Override
  public void gone(String why) {
    connection.closeDeadPeer(why);
  }
}
