package org.vexor.masque.local;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import org.vexor.masque.client.TunnelListener;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.uri.UdpTarget;

/// Sends the datagrams that arrive through a tunnel back to the local application that uses the
/// tunnel. Runs on the MASQUE client's event loop.
class LocalReplies implements TunnelListener {
  private final Channel channel;
  private final InetSocketAddress applicationAddress;
  private final UdpTarget target;
  private final ListenerCounters counters;
  private final TunnelObserver listener;

  /// Creates the listener for one tunnel.
  ///
  /// @param channel the local UDP channel from which replies are sent
  /// @param applicationAddress the address of the local application, to which replies are sent
  LocalReplies(
      Channel channel,
      InetSocketAddress applicationAddress,
      UdpTarget target,
      ListenerCounters counters,
      TunnelObserver listener) {
    this.channel = channel;
    this.applicationAddress = applicationAddress;
    this.target = target;
    this.counters = counters;
    this.listener = listener;
  }

  @Override
  public void payload(UdpTunnel tunnel, ByteBuf payload) {
    LocalPort.send(channel, LocalPort.copy(channel, payload), applicationAddress, counters);
  }

  @Override
  public void payloadsRead(UdpTunnel tunnel) {
    var _ = channel.flush();
  }

  @Override
  public void tooLarge(UdpTunnel tunnel, int bytes, int largestBytes) {
    counters.tooLarge.increment();
    listener.tooLarge(target, bytes, largestBytes);
  }

  @Override
  public void state(UdpTunnel tunnel, TunnelState state) {
    listener.udpState(target, tunnel, state);
  }
}
