package org.vexor.masque.proxy.outbound;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.EventLoop;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.bind.PeerHeader;
import org.vexor.masque.ip.port.PacketQueue;
import org.vexor.packet.Datagram;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;

/// A public UDP port that the proxy binds on behalf of a client (bound UDP). The port runs on one
/// of the proxy's packet event loops. The request stream that uses it may run on the same loop or
/// on another; in the latter case, datagrams pass through a bounded queue in each direction.
final class LoopPort implements PublicPort {
  private static final ByteBufAllocator ALLOCATOR = PooledByteBufAllocator.DEFAULT;

  private final EventLoop streamLoop;
  private final LoopSockets sockets;
  private final Listener listener;
  private final PacketQueue outbound;
  private final PacketQueue inbound;
  private final PeerHeader header = new PeerHeader();
  private Endpoint local;

  /// The underlying port; null until it is opened and after it is closed. Confined to the packet
  /// event loop.
  private @Nullable PacketPort port;

  /// Whether a call of the listener's `batchRead` is already scheduled. Used only if the stream and
  /// the port share an event loop.
  private boolean batchReadScheduled;

  private LoopPort(
      EventLoop streamLoop,
      LoopSockets sockets,
      Endpoint bindAddress,
      Listener listener,
      LongAdder drops) {
    this.streamLoop = streamLoop;
    this.sockets = sockets;
    this.local = bindAddress;
    this.listener = listener;
    this.outbound = new PacketQueue(sockets.loop(), new OutboundConsumer(), drops);
    this.inbound = new PacketQueue(streamLoop, new InboundConsumer(), drops);
  }

  /// Opens a port. The returned stage completes on `streamLoop`, or fails with [PortException].
  ///
  /// @param drops counts the datagrams that are dropped between the two event loops
  static CompletionStage<PublicPort> open(
      EventLoop streamLoop,
      LoopSockets sockets,
      Endpoint bindAddress,
      Listener listener,
      LongAdder drops) {
    var result = new CompletableFuture<PublicPort>();
    var loopPort = new LoopPort(streamLoop, sockets, bindAddress, listener, drops);
    sockets
        .loop()
        .execute(
            () -> {
              try {
                PacketPort opened =
                    sockets
                        .engine()
                        .open(
                            PortOptions.bind(bindAddress),
                            (_, datagram) -> loopPort.received(datagram));
                loopPort.port = opened;
                sockets.boundPorts.opened(opened.counters());
                loopPort.local = opened.localEndpoint();
                loopPort.runOnStreamLoop(() -> result.complete(loopPort));
              } catch (PortException e) {
                loopPort.runOnStreamLoop(() -> result.completeExceptionally(e));
              }
            });
    return result;
  }

  private void runOnStreamLoop(Runnable task) {
    try {
      streamLoop.execute(task);
    } catch (RejectedExecutionException _) {
      // The stream's event loop has shut down.
      closePort();
    }
  }

  private boolean inPacketLoop() {
    return sockets.loop().inEventLoop();
  }

  @Override
  public Endpoint local() {
    return local;
  }

  /// Prefixes a received datagram with its source address, and passes it to the listener. Called on
  /// the packet event loop.
  private void received(Datagram datagram) {
    int length = datagram.length();
    ByteBuf withHeader = ALLOCATOR.directBuffer(PeerHeader.MAX_BYTES + length);
    PeerHeader.write(
        withHeader, datagram.sourceHigh(), datagram.sourceLow(), datagram.sourcePort());
    MemorySegment.copy(
        datagram.segment(),
        datagram.offset(),
        MemorySegment.ofBuffer(withHeader.internalNioBuffer(withHeader.writerIndex(), length)),
        0,
        length);
    withHeader.writerIndex(withHeader.writerIndex() + length);
    if (streamLoop.inEventLoop()) {
      listener.received(withHeader);
      if (!batchReadScheduled) {
        batchReadScheduled = true;
        streamLoop.execute(
            () -> {
              batchReadScheduled = false;
              listener.batchRead();
            });
      }
    } else {
      inbound.add(withHeader);
    }
    boolean _ = withHeader.release();
  }

  @Override
  public void send(ByteBuf payload, Endpoint destination) {
    if (inPacketLoop()) {
      transmit(payload, destination.high(), destination.low(), destination.port());
      return;
    }
    ByteBuf withHeader = ALLOCATOR.directBuffer(PeerHeader.MAX_BYTES + payload.readableBytes());
    PeerHeader.write(withHeader, destination.high(), destination.low(), destination.port());
    withHeader.writeBytes(payload);
    outbound.add(withHeader);
    boolean _ = withHeader.release();
  }

  /// Copies a datagram into the port's send queue. Called on the packet event loop.
  ///
  /// @param high the upper 64 bits of the destination address
  /// @param low the lower 64 bits of the destination address
  private void transmit(ByteBuf payload, long high, long low, int destinationPort) {
    PacketPort open = port;
    if (open == null) {
      return;
    }
    int length = payload.readableBytes();
    long offset = open.reserve(length);
    if (offset == PacketPort.FULL) {
      int _ = open.flush();
      offset = open.reserve(length);
    }
    if (offset >= 0) {
      MemorySegment.copy(
          MemorySegment.ofBuffer(payload.nioBuffer()), 0, open.sendSegment(), offset, length);
      open.commit(length, high, low, destinationPort);
    } else if (offset == PacketPort.FULL) {
      open.counters().dropped(DropReason.SEND_REFUSED, 1);
    }
  }

  /// Flushes the port if called on the packet event loop. Otherwise it does nothing, because the
  /// outbound queue flushes the port after each batch.
  @Override
  public void flush() {
    if (inPacketLoop()) {
      flushPort();
    }
  }

  private void flushPort() {
    PacketPort open = port;
    if (open != null) {
      int _ = open.flush();
    }
  }

  private void closePort() {
    PacketPort open = port;
    if (open != null) {
      port = null;
      open.close();
      sockets.boundPorts.closed(open.counters());
    }
  }

  @Override
  public void close() {
    outbound.close();
    inbound.close();
    sockets.loop().execute(this::closePort);
  }

  /// Sends the stream's queued datagrams from the port. Runs on the packet event loop.
  private final class OutboundConsumer implements PacketQueue.Consumer {
    @Override
    public void packet(ByteBuf withHeader) {
      if (header.read(withHeader)) {
        transmit(withHeader, header.high(), header.low(), header.port());
      }
    }

    @Override
    public void packetsRead() {
      flushPort();
    }
  }

  /// Passes the queued received datagrams to the listener. Runs on the stream's event loop.
  private final class InboundConsumer implements PacketQueue.Consumer {
    @Override
    public void packet(ByteBuf withHeader) {
      listener.received(withHeader);
    }

    @Override
    public void packetsRead() {
      listener.batchRead();
    }
  }
}
