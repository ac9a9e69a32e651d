package org.vexor.masque.front;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import org.vexor.masque.client.TunnelListener;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.uri.UdpTarget;

/// Sends a tunnel's datagrams back to the local sender. Runs on the client's event loop.
class LocalReplies implements TunnelListener {
  private final Channel port;
  private final InetSocketAddress sender;
  private final UdpTarget target;
  private final FrontCounters counters;
  private final FrontListener listener;

  /// @param port the channel that replies are sent from
  LocalReplies(
      Channel port,
      InetSocketAddress sender,
      UdpTarget target,
      FrontCounters counters,
      FrontListener listener) {
    this.port = port;
    this.sender = sender;
    this.target = target;
    this.counters = counters;
    this.listener = listener;
  }

  @Override
  public void payload(UdpTunnel tunnel, ByteBuf payload) {
    LocalPort.send(port, LocalPort.copy(port, payload), sender, counters);
  }

  @Override
  public void payloadsRead(UdpTunnel tunnel) {
    var _ = port.flush();
  }

  @Override
  public void tooLarge(UdpTunnel tunnel, int bytes, int largestBytes) {
    counters.tooLarge.increment();
    listener.tooLarge(target, bytes, largestBytes);
  }

  @Override
  public void state(UdpTunnel tunnel, TunnelState state) {
    listener.state(target, state);
  }
}
