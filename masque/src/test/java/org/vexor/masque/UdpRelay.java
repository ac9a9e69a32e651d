package org.vexor.masque;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;

/// A UDP relay that emulates latency, packet loss, bandwidth limits, outages and a small MTU.
public final class UdpRelay implements AutoCloseable {
  private static final int LARGEST = 65_535;
  private static final long LONGEST_WAIT_NS = 200_000_000;

  private final Selector selector;
  private final DatagramChannel front;
  private final SocketAddress server;
  private final Map<SocketAddress, DatagramChannel> backs = new HashMap<>();
  private final Queue<Parcel> underWay =
      new PriorityQueue<>(Comparator.comparingLong(Parcel::dueNs));
  private final Line up = new Line();
  private final Line down = new Line();
  private final Random chance = new Random(7);
  private final Thread thread;
  private volatile boolean cut;
  private volatile boolean moved;
  private volatile int widest = LARGEST;
  private volatile long delayNs;
  private volatile double loss;

  private record Parcel(DatagramChannel by, SocketAddress to, ByteBuffer bytes, long dueNs) {}

  private UdpRelay(int port, int serverPort) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    selector = Selector.open();
    front = DatagramChannel.open();
    front.bind(new InetSocketAddress(loopback, port)).configureBlocking(false);
    front.register(selector, SelectionKey.OP_READ);
    server = new InetSocketAddress(loopback, serverPort);
    thread = Thread.ofPlatform().daemon().unstarted(this::run);
  }

  public static UdpRelay start(int port, int serverPort) throws IOException {
    var relay = new UdpRelay(port, serverPort);
    relay.thread.start();
    return relay;
  }

  /// Starts or stops silently dropping all datagrams.
  public void cut(boolean now) {
    cut = now;
  }

  /// Emulates NAT rebinding: clients get new source ports, and the old ones are closed.
  public void move() {
    moved = true;
  }

  /// Silently drops datagrams above this size.
  public void narrow(int widestBytes) {
    widest = widestBytes;
  }

  /// Adds a one-way delay and random loss with a probability from 0 to 1.
  public UdpRelay impair(Duration delay, double share) {
    delayNs = delay.toNanos();
    loss = share;
    return this;
  }

  /// Limits the bandwidth of each direction. Datagrams that would queue too long are dropped.
  public UdpRelay slow(long bitsPerSecond) {
    up.rate(bitsPerSecond);
    down.rate(bitsPerSecond);
    return this;
  }

  public int port() throws IOException {
    return ((InetSocketAddress) front.getLocalAddress()).getPort();
  }

  private void run() {
    ByteBuffer buffer = ByteBuffer.allocateDirect(LARGEST);
    try {
      while (front.isOpen()) {
        Parcel next = underWay.peek();
        if (next == null) {
          selector.select();
        } else {
          long waitMs = Duration.ofNanos(next.dueNs - System.nanoTime()).toMillis();
          int _ = waitMs > 0 ? selector.select(waitMs) : selector.selectNow();
        }
        for (SelectionKey key : selector.selectedKeys()) {
          // A rebinding earlier in this iteration may have closed the channel.
          if (key.isValid()) {
            take((DatagramChannel) key.channel(), (SocketAddress) key.attachment(), buffer);
          }
        }
        selector.selectedKeys().clear();
        deliver();
      }
    } catch (IOException | ClosedSelectorException e) {
      if (front.isOpen()) {
        throw new AssertionError("the relay failed", e);
      }
    }
  }

  private void take(DatagramChannel from, SocketAddress client, ByteBuffer buffer)
      throws IOException {
    for (SocketAddress source = from.receive(buffer.clear());
        source != null;
        source = from.receive(buffer.clear())) {
      buffer.flip();
      if (cut || buffer.remaining() > widest || chance.nextDouble() < loss) {
        continue;
      }
      long waitNs = (client == null ? up : down).take(buffer.remaining());
      if (waitNs > LONGEST_WAIT_NS) {
        continue;
      }
      ByteBuffer bytes = ByteBuffer.allocate(buffer.remaining()).put(buffer).flip();
      underWay.add(
          new Parcel(
              client == null ? back(source) : front,
              client == null ? server : client,
              bytes,
              System.nanoTime() + waitNs + delayNs));
    }
  }

  private void deliver() throws IOException {
    long nowNs = System.nanoTime();
    for (Parcel next = underWay.peek();
        next != null && next.dueNs - nowNs <= 0;
        next = underWay.peek()) {
      int _ = next.by.send(next.bytes, next.to);
      underWay.remove();
    }
  }

  private DatagramChannel back(SocketAddress client) throws IOException {
    if (moved) {
      moved = false;
      for (DatagramChannel each : backs.values()) {
        each.close();
      }
      backs.clear();
      underWay.removeIf(parcel -> !parcel.by.isOpen());
    }
    DatagramChannel known = backs.get(client);
    if (known == null) {
      known = DatagramChannel.open();
      known.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      known.configureBlocking(false);
      known.register(selector, SelectionKey.OP_READ, client);
      backs.put(client, known);
    }
    return known;
  }

  @Override
  public void close() {
    try {
      front.close();
      selector.close();
      thread.join();
      for (DatagramChannel each : backs.values()) {
        each.close();
      }
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
