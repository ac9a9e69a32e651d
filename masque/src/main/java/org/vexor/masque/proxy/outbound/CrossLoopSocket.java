package org.vexor.masque.proxy.outbound;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.ip.port.PacketQueue;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;

/// Lets a request stream use a target socket that runs on a different event loop. Payloads pass
/// through a [PacketQueue] in each direction.
final class CrossLoopSocket implements TargetSocket {
  private final EventLoop streamLoop;
  private final EventLoop socketLoop;
  private final TargetListener listener;
  private final PacketQueue toSocket;
  private final PacketQueue toStream;

  /// The underlying socket; null until it is opened and after it is closed. Confined to the
  /// socket's event loop.
  private @Nullable TargetSocket socket;

  private volatile boolean closed;

  /// Creates an instance that has no underlying socket yet. The caller must create one with
  /// [#socketListener] as its listener, and pass it to [#socket].
  CrossLoopSocket(
      EventLoop streamLoop, EventLoop socketLoop, TargetListener listener, LongAdder drops) {
    this.streamLoop = streamLoop;
    this.socketLoop = socketLoop;
    this.listener = listener;
    toSocket = new PacketQueue(socketLoop, new Sender(), drops);
    toStream = new PacketQueue(streamLoop, new Receiver(), drops);
  }

  /// Opens a socket on the event loop of `sockets`. The returned stage completes on `streamLoop`.
  ///
  /// @param drops counts the payloads that are dropped between the two event loops
  static CompletionStage<TargetSocket> open(
      EventLoop streamLoop,
      LoopSockets sockets,
      Endpoint target,
      TargetListener listener,
      LongAdder drops) {
    var result = new CompletableFuture<TargetSocket>();
    var bridge = new CrossLoopSocket(streamLoop, sockets.loop(), listener, drops);
    sockets
        .loop()
        .execute(
            () -> {
              try {
                bridge.socket = sockets.open(target, bridge.new SocketListener());
                bridge.runOnStreamLoop(() -> result.complete(bridge));
              } catch (PortException e) {
                bridge.runOnStreamLoop(() -> result.completeExceptionally(e));
              }
            });
    return result;
  }

  /// Returns the listener to attach to the underlying socket. The listener's methods must be called
  /// on the socket's event loop.
  TargetListener socketListener() {
    return new SocketListener();
  }

  /// Sets the underlying socket. Call it on the socket's event loop.
  void socket(TargetSocket opened) {
    socket = opened;
  }

  private void runOnStreamLoop(Runnable task) {
    try {
      streamLoop.execute(task);
    } catch (RejectedExecutionException _) {
      // The stream's event loop has shut down.
      closeSocket();
    }
  }

  private void closeSocket() {
    if (socket != null) {
      socket.close();
      socket = null;
    }
  }

  @Override
  public void send(ByteBuf payload) {
    toSocket.add(payload);
  }

  /// The queue flushes the socket after each batch.
  @Override
  public void flush() {}

  @Override
  public void close() {
    closed = true;
    toStream.close();
    socketLoop.execute(this::closeSocket);
  }

  private final class Sender implements PacketQueue.Consumer {
    @Override
    public void packet(ByteBuf payload) {
      if (socket != null) {
        socket.send(payload);
      }
    }

    @Override
    public void packetsRead() {
      if (socket != null) {
        socket.flush();
      }
    }
  }

  private final class Receiver implements PacketQueue.Consumer {
    @Override
    public void packet(ByteBuf payload) {
      listener.received(payload);
    }

    @Override
    public void packetsRead() {
      listener.batchRead();
    }
  }

  /// Hands the underlying socket's events over to the stream's event loop. Runs on the socket's
  /// event loop.
  private final class SocketListener implements TargetListener {
    @Override
    public void received(ByteBuf payload) {
      toStream.add(payload);
    }

    @Override
    public void batchRead() {}

    @Override
    public void failed(int errno) {
      runOnStreamLoop(
          () -> {
            if (!closed) {
              listener.failed(errno);
            }
          });
    }
  }
}
