package org.vexor.masque.local;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.vexor.linux.KernelException;
import org.vexor.linux.socket.AddressFamily;
import org.vexor.linux.socket.RawUdpSender;
import org.vexor.masque.client.TunnelListener;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.packet.Endpoint;

/// Delivers the UDP replies of a transparent proxy to local applications through one raw socket,
/// which lets each reply carry the remote target as its source address. Thread-safe.
final class RawReplies implements AutoCloseable {
  private final RawUdpSender socket;
  private final ListenerCounters counters;
  private final TunnelObserver listener;
  private boolean closed;

  private RawReplies(RawUdpSender socket, ListenerCounters counters, TunnelObserver listener) {
    this.socket = socket;
    this.counters = counters;
    this.listener = listener;
  }

  /// Opens the raw socket. Logs a warning and returns empty if that fails, as it does without
  /// CAP_NET_RAW.
  static Optional<RawReplies> open(
      AddressFamily family, ListenerCounters counters, TunnelObserver listener) {
    try {
      return Optional.of(new RawReplies(new RawUdpSender(family), counters, listener));
    } catch (KernelException e) {
      System.getLogger(RawReplies.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "without CAP_NET_RAW, UDP replies from a port number that is in use on this host are lost: "
                  + e.getMessage());
      return Optional.empty();
    }
  }

  /// Returns a listener that delivers one tunnel's replies.
  ///
  /// @param target the tunnel's target, for reporting events
  /// @param source the source address of the replies, which is the application's original
  ///   destination
  /// @param destination the application's address
  TunnelListener listener(UdpTarget target, Endpoint source, Endpoint destination) {
    return new TunnelListener() {
      @Override
      public void payload(UdpTunnel tunnel, ByteBuf payload) {
        (send(source, destination, payload) ? counters.payloadsIn : counters.droppedIn).increment();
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
    };
  }

  /// Sends one reply and returns whether that succeeded. The lock is contended only while tunnels
  /// migrate between the event loops of HTTP/3 and HTTP/2.
  private synchronized boolean send(Endpoint source, Endpoint destination, ByteBuf payload) {
    ByteBuffer bytes =
        payload.nioBufferCount() == 1
            ? payload.internalNioBuffer(payload.readerIndex(), payload.readableBytes())
            : payload.nioBuffer();
    return !closed
        && socket.send(
                source.high(),
                source.low(),
                source.port(),
                destination.high(),
                destination.low(),
                destination.port(),
                bytes)
            >= 0;
  }

  @Override
  public synchronized void close() {
    closed = true;
    socket.close();
  }
}
