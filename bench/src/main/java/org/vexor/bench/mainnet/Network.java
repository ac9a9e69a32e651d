package org.vexor.bench.mainnet;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.vexor.packet.Endpoint;

/// The UDP sockets of all peers, with delayed delivery. During the outage every datagram is
/// dropped, in both directions. Not thread-safe.
final class Network implements AutoCloseable {
  private static final int MAX_QUEUED = 200_000;
  private static final int RECEIVE_BATCH = 256;

  /// The buffer is little-endian and valid until the handler returns.
  interface Handler {
    void receive(DatagramChannel socket, ByteBuffer datagram, InetSocketAddress sender);
  }

  private record Delivery(
      long dueMs, DatagramChannel socket, ByteBuffer datagram, InetSocketAddress to) {}

  private final Timeline timeline;
  private final Selector selector;
  private final PriorityQueue<Delivery> queue =
      new PriorityQueue<>(Comparator.comparingLong(Delivery::dueMs));
  private final ByteBuffer received =
      ByteBuffer.allocateDirect(2048).order(ByteOrder.LITTLE_ENDIAN);
  private Consumer<ByteBuffer> beforeSending = _ -> {};
  private long dropped;
  private long maxLagMs;

  Network(Timeline timeline) throws IOException {
    this.timeline = timeline;
    selector = Selector.open();
  }

  DatagramChannel bind(Endpoint address, Handler handler) throws IOException {
    DatagramChannel socket = DatagramChannel.open(StandardProtocolFamily.INET);
    socket.configureBlocking(false).register(selector, SelectionKey.OP_READ, handler);
    socket.setOption(StandardSocketOptions.SO_RCVBUF, 1 << 20);
    try {
      return socket.bind(address.toSocketAddress());
    } catch (IOException e) {
      throw new IOException("cannot bind " + address + ": " + e.getMessage(), e);
    }
  }

  void send(DatagramChannel socket, ByteBuffer datagram, InetSocketAddress to, long delayMs) {
    if (queue.size() < MAX_QUEUED) {
      queue.add(new Delivery(Timeline.monotonicMs() + delayMs, socket, datagram, to));
    } else {
      dropped++;
    }
  }

  /// Sets a listener that sees each datagram just before it is sent.
  void beforeSending(Consumer<ByteBuffer> listener) {
    beforeSending = listener;
  }

  void poll() throws IOException {
    boolean up = !timeline.outage.contains(timeline.nowMs());
    selector.selectNow();
    for (SelectionKey key : selector.selectedKeys()) {
      var socket = (DatagramChannel) key.channel();
      for (int i = 0;
          i < RECEIVE_BATCH && socket.receive(received.clear()) instanceof InetSocketAddress sender;
          i++) {
        if (up && received.position() >= Integer.BYTES) {
          ((Handler) key.attachment()).receive(socket, received.flip(), sender);
        }
      }
    }
    selector.selectedKeys().clear();
    long nowMs = Timeline.monotonicMs();
    boolean producing = timeline.nowMs() >= 0;
    while (!queue.isEmpty() && queue.element().dueMs() <= nowMs) {
      Delivery next = queue.remove();
      if (producing) {
        maxLagMs = Math.max(maxLagMs, nowMs - next.dueMs());
      }
      if (up) {
        beforeSending.accept(next.datagram());
        dropped += next.socket().send(next.datagram(), next.to()) == 0 ? 1 : 0;
      }
    }
  }

  /// Datagrams lost to a full queue or socket buffer, as opposed to injected loss.
  long dropped() {
    return dropped;
  }

  /// How far sending fell behind schedule since the first slot.
  long maxLagMs() {
    return maxLagMs;
  }

  @Override
  public void close() throws IOException {
    try (selector) {
      for (SelectionKey key : selector.keys()) {
        key.channel().close();
      }
    }
  }
}
