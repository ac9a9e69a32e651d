package org.vexor.masque.tunnel;

import io.netty.buffer.ByteBuf;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.client.TunnelListener;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.packet.Endpoint;

/// The UDP tunnel from one [TunnelPort], its owner, to one destination. The destination is held as
/// the upper (`high`) and lower (`low`) 64 bits of its address, and its `port`. The listener
/// methods run on the MASQUE client's event loops, and all other methods on the packet engine's
/// thread.
final class PortTunnel implements TunnelListener {
  /// Identifies this tunnel's payloads in the receive queue.
  private final long id;

  private final TunnelPort owner;
  private final long high;
  private final long low;
  private final int port;
  private final ReceiveQueue queue;
  private final UdpTunnel tunnel;
  private long lastUsedNs;
  private volatile boolean refused;

  PortTunnel(
      long id,
      TunnelPort owner,
      Endpoint destination,
      MasqueClient client,
      ReceiveQueue queue,
      long nowNs) {
    this.id = id;
    this.owner = owner;
    this.high = destination.high();
    this.low = destination.low();
    this.port = destination.port();
    this.queue = queue;
    this.lastUsedNs = nowNs;
    this.tunnel = client.open(UdpTarget.of(destination.address(), destination.port()), this);
  }

  @Override
  public void payload(UdpTunnel sourceTunnel, ByteBuf payload) {
    queue.offer(id, payload);
  }

  @Override
  public void payloadsRead(UdpTunnel sourceTunnel) {
    queue.signal();
  }

  @Override
  public void state(UdpTunnel sourceTunnel, TunnelState state) {
    if (state instanceof TunnelState.Refused) {
      refused = true;
      queue.wakeup();
    }
  }

  long id() {
    return id;
  }

  TunnelPort owner() {
    return owner;
  }

  UdpTunnel tunnel() {
    return tunnel;
  }

  boolean hasDestination(long otherHigh, long otherLow, int otherPort) {
    return low == otherLow && port == otherPort && high == otherHigh;
  }

  long high() {
    return high;
  }

  long low() {
    return low;
  }

  int port() {
    return port;
  }

  void markUsed(long nowNs) {
    lastUsedNs = nowNs;
  }

  boolean isIdle(long nowNs, long idleTimeoutNs) {
    return nowNs - lastUsedNs > idleTimeoutNs;
  }

  /// Returns whether the proxy has refused the tunnel since the last call.
  boolean getAndClearRefused() {
    boolean wasRefused = refused;
    if (wasRefused) {
      refused = false;
    }
    return wasRefused;
  }
}
