package org.vexor.masque.proxy.outbound;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineThread;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.connected.ConnectedSocket;
import org.vexor.packet.connected.ConnectedSockets;
import org.vexor.packet.connected.PeerHandler;

/// The packet engine of one of the proxy's event loops, and the UDP sockets to targets that run on
/// it. Confined to that event loop unless noted.
public final class LoopSockets {
  final BoundPortCounters boundPorts = new BoundPortCounters();

  private final PacketEngine engine;
  private final ConnectedSockets sockets;

  /// A reusable view of the sockets' receive memory, whose indices are set to each received
  /// payload.
  private final ByteBuf payloadView;

  private @Nullable EventLoop loop;

  LoopSockets(LoopEngine engine) {
    this.engine = engine.engine();
    this.sockets = engine.sockets();
    this.payloadView = Unpooled.wrappedBuffer(sockets.memory());
  }

  /// Sets the event loop. It is not a constructor argument, because the loop is created after this
  /// object.
  void loop(EventLoop eventLoop) {
    loop = eventLoop;
  }

  /// The event loop. Thread-safe.
  public EventLoop loop() {
    if (loop == null) {
      throw new IllegalStateException("the event loop has not started");
    }
    return loop;
  }

  /// Returns the packet engine together with its event loop. Thread-safe.
  public EngineThread thread() {
    return new EngineThread(engine, loop());
  }

  /// Returns the packet engine, whose counters and backend report may be read from any thread.
  public PacketEngine engine() {
    return engine;
  }

  /// Returns the sockets that are connected to targets. Their counters may be read from any thread.
  public ConnectedSockets sockets() {
    return sockets;
  }

  /// Returns the total traffic exchanged with targets, over both connected sockets and the public
  /// ports of bound UDP. Thread-safe.
  public TrafficCounters targetTraffic() {
    return TrafficCounters.sumOf(List.of(sockets.counters(), boundPorts.snapshot()));
  }

  /// Opens a UDP socket on this event loop that is connected to `target`.
  TargetSocket open(Endpoint target, TargetListener listener) {
    return new SameLoopSocket(sockets.open(target, new ListenerAdapter(listener)));
  }

  /// Adapts a socket's events to a [TargetListener].
  private final class ListenerAdapter implements PeerHandler {
    private final TargetListener listener;

    private ListenerAdapter(TargetListener listener) {
      this.listener = listener;
    }

    @Override
    public void received(ConnectedSocket socket, ByteBuffer payload) {
      listener.received(payloadView.setIndex(payload.position(), payload.limit()));
    }

    @Override
    public void batchEnd(ConnectedSocket socket) {
      listener.batchRead();
    }

    @Override
    public void failed(ConnectedSocket socket, int errno) {
      listener.failed(errno);
    }
  }

  /// A target socket for a caller that runs on the socket's own event loop.
  private final class SameLoopSocket implements TargetSocket {
    private final ConnectedSocket socket;

    private SameLoopSocket(ConnectedSocket socket) {
      this.socket = socket;
    }

    @Override
    public void send(ByteBuf payload) {
      int length = payload.readableBytes();
      ByteBuffer bytes =
          payload.nioBufferCount() == 1
              ? payload.internalNioBuffer(payload.readerIndex(), length)
              : payload.nioBuffer();
      boolean _ = socket.send(bytes);
    }

    /// Flushes the queued datagrams of all sockets on this event loop, not only of this socket.
    @Override
    public void flush() {
      int _ = sockets.flush();
    }

    @Override
    public void close() {
      socket.close();
    }
  }
}
