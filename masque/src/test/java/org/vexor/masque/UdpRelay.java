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
  private static final int MAX_DATAGRAM_BYTES = 65_535;
  private static final long MAX_QUEUE_DELAY_NS = 200_000_000;

  private final Selector selector;
  private final DatagramChannel listeningChannel;
  private final SocketAddress serverAddress;

  /// For each client address, the channel that forwards its datagrams to the server.
  private final Map<SocketAddress, DatagramChannel> upstreams = new HashMap<>();

  private final Queue<DelayedDatagram> inFlight =
      new PriorityQueue<>(Comparator.comparingLong(DelayedDatagram::dueNs));
  private final LinkShaper toServerShaper = new LinkShaper();
  private final LinkShaper toClientShaper = new LinkShaper();
  private final Random random = new Random(7);
  private final Thread thread;
  private volatile boolean outage;
  private volatile boolean dropsToServer;
  private volatile boolean rebindPending;
  private volatile int maxBytes = MAX_DATAGRAM_BYTES;
  private volatile long delayNs;
  private volatile double dropProbability;

  private record DelayedDatagram(
      DatagramChannel channel, SocketAddress to, ByteBuffer bytes, long dueNs) {}

  private UdpRelay(int port, int serverPort) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    selector = Selector.open();
    listeningChannel = DatagramChannel.open();
    listeningChannel.bind(new InetSocketAddress(loopback, port)).configureBlocking(false);
    listeningChannel.register(selector, SelectionKey.OP_READ);
    serverAddress = new InetSocketAddress(loopback, serverPort);
    thread = Thread.ofPlatform().daemon().unstarted(this::run);
  }

  /// Starts a relay from `port` (0 for an ephemeral one) to `serverPort`, both on loopback.
  public static UdpRelay start(int port, int serverPort) throws IOException {
    var relay = new UdpRelay(port, serverPort);
    relay.thread.start();
    return relay;
  }

  /// Simulates an outage: while `dropAll` is true, all datagrams are silently dropped.
  public void outage(boolean dropAll) {
    outage = dropAll;
  }

  /// Starts an outage of only the direction to the server.
  public void dropToServer() {
    dropsToServer = true;
  }

  /// Emulates NAT rebinding: the relay closes its sockets towards the server, so that the server
  /// sees each client on a new source port.
  public void rebind() {
    rebindPending = true;
  }

  /// Silently drops datagrams that are larger than `bytes`.
  public void limitSize(int bytes) {
    maxBytes = bytes;
  }

  /// Adds a one-way delay, and drops each datagram with the given probability, from 0 to 1.
  public UdpRelay impair(Duration delay, double lossProbability) {
    delayNs = delay.toNanos();
    dropProbability = lossProbability;
    return this;
  }

  /// Limits the bandwidth of each direction. Datagrams that would queue for more than 200 ms are
  /// dropped.
  public UdpRelay limitBandwidth(long bitsPerSecond) {
    toServerShaper.setBandwidth(bitsPerSecond);
    toClientShaper.setBandwidth(bitsPerSecond);
    return this;
  }

  public int port() throws IOException {
    return ((InetSocketAddress) listeningChannel.getLocalAddress()).getPort();
  }

  private void run() {
    ByteBuffer buffer = ByteBuffer.allocateDirect(MAX_DATAGRAM_BYTES);
    try {
      while (listeningChannel.isOpen()) {
        DelayedDatagram next = inFlight.peek();
        if (next == null) {
          selector.select();
        } else {
          long waitMs = Duration.ofNanos(next.dueNs - System.nanoTime()).toMillis();
          int _ = waitMs > 0 ? selector.select(waitMs) : selector.selectNow();
        }
        for (SelectionKey key : selector.selectedKeys()) {
          // A NAT rebinding while an earlier key was handled may have closed this channel.
          if (key.isValid()) {
            receive((DatagramChannel) key.channel(), (SocketAddress) key.attachment(), buffer);
          }
        }
        selector.selectedKeys().clear();
        deliverDue();
      }
    } catch (IOException | ClosedSelectorException e) {
      if (listeningChannel.isOpen()) {
        throw new AssertionError("the relay failed", e);
      }
    }
  }

  /// Reads all pending datagrams from a channel, and queues those that are not dropped for
  /// delivery.
  ///
  /// @param client the client whose upstream channel is read, or null if the listening channel is
  ///   read
  private void receive(DatagramChannel channel, SocketAddress client, ByteBuffer buffer)
      throws IOException {
    for (SocketAddress source = channel.receive(buffer.clear());
        source != null;
        source = channel.receive(buffer.clear())) {
      buffer.flip();
      if (outage
          || (dropsToServer && client == null)
          || buffer.remaining() > maxBytes
          || random.nextDouble() < dropProbability) {
        continue;
      }
      long waitNs = (client == null ? toServerShaper : toClientShaper).transmit(buffer.remaining());
      if (waitNs > MAX_QUEUE_DELAY_NS) {
        continue;
      }
      ByteBuffer bytes = ByteBuffer.allocate(buffer.remaining()).put(buffer).flip();
      inFlight.add(
          new DelayedDatagram(
              client == null ? upstream(source) : listeningChannel,
              client == null ? serverAddress : client,
              bytes,
              System.nanoTime() + waitNs + delayNs));
    }
  }

  private void deliverDue() throws IOException {
    long nowNs = System.nanoTime();
    for (DelayedDatagram next = inFlight.peek();
        next != null && next.dueNs - nowNs <= 0;
        next = inFlight.peek()) {
      int _ = next.channel.send(next.bytes, next.to);
      inFlight.remove();
    }
  }

  private DatagramChannel upstream(SocketAddress client) throws IOException {
    if (rebindPending) {
      rebindPending = false;
      for (DatagramChannel each : upstreams.values()) {
        each.close();
      }
      upstreams.clear();
      inFlight.removeIf(delayed -> !delayed.channel.isOpen());
    }
    DatagramChannel channel = upstreams.get(client);
    if (channel == null) {
      channel = DatagramChannel.open();
      channel.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      channel.configureBlocking(false);
      channel.register(selector, SelectionKey.OP_READ, client);
      upstreams.put(client, channel);
    }
    return channel;
  }

  @Override
  public void close() {
    try {
      listeningChannel.close();
      selector.close();
      thread.join();
      for (DatagramChannel each : upstreams.values()) {
        each.close();
      }
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
