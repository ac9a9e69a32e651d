package org.vexor.bench.stream;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterTransactions;

/// Unfiltered subscribers that discard what they receive without parsing it. Real clients would
/// take more CPU than the node that they load.
final class RawSubscribers implements AutoCloseable {
  private static final int WINDOW_BYTES = 1 << 30;
  private static final long KEEPALIVE_NS = TimeUnit.SECONDS.toNanos(5);

  /// About 15 s of mainnet.
  private static final int SEEK_INTERVAL_BYTES = 30_000_000;

  /// A subscriber's received bytes since its last window update; a stalled one never sends any.
  private static final class Window {
    final boolean isStalled;
    int consumed;
    long sinceSeek;

    Window(boolean isStalled) {
      this.isStalled = isStalled;
    }
  }

  private final Selector selector = Selector.open();
  private final AtomicLong bytes = new AtomicLong();
  private final Optional<LongSupplier> replaySlots;
  private final Thread thread;

  /// @param gzip subscribers that request compression and read everything
  /// @param stalled subscribers whose flow control window stays closed
  RawSubscribers(SocketAddress server, int gzip, int stalled) throws IOException {
    this(server, gzip, stalled, Optional.empty());
  }

  /// Creates uncompressed subscribers that replay as fast as the node allows. At intervals, each
  /// jumps to a slot from `slots`, so that none catches up.
  RawSubscribers(SocketAddress server, int count, LongSupplier slots) throws IOException {
    this(server, count, 0, Optional.of(slots));
  }

  private RawSubscribers(
      SocketAddress server, int reading, int stalled, Optional<LongSupplier> replaySlots)
      throws IOException {
    this.replaySlots = replaySlots;
    for (int i = 0; i < reading + stalled; i++) {
      SocketChannel socket = SocketChannel.open(server);
      RawGrpc.call(socket, "Subscribe", i < reading && replaySlots.isEmpty());
      request(socket);
      if (i < reading) {
        RawGrpc.grant(socket, WINDOW_BYTES);
      }
      socket
          .configureBlocking(false)
          .register(selector, SelectionKey.OP_READ, new Window(i >= reading));
    }
    thread = Thread.ofPlatform().daemon().start(this::drain);
  }

  private void request(SocketChannel socket) throws IOException {
    var builder =
        SubscribeRequest.newBuilder()
            .putTransactions("all", SubscribeRequestFilterTransactions.getDefaultInstance());
    replaySlots.ifPresent(slots -> builder.setFromSlot(slots.getAsLong()));
    RawGrpc.send(socket, builder.build().toByteArray());
  }

  private void drain() {
    ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 20);
    long nextPingNs = System.nanoTime();

    try {
      while (!Thread.currentThread().isInterrupted()) {
        selector.select(100);
        for (SelectionKey key : selector.selectedKeys()) {
          int read = ((SocketChannel) key.channel()).read(buffer.clear());
          if (read < 0) {
            key.cancel();
          }
          var window = (Window) key.attachment();
          window.consumed += Math.max(0, read);
          window.sinceSeek += Math.max(0, read);
          if (replaySlots.isPresent() && window.sinceSeek >= SEEK_INTERVAL_BYTES) {
            window.sinceSeek = 0;
            request((SocketChannel) key.channel());
          }
          bytes.addAndGet(Math.max(0, read));
        }
        selector.selectedKeys().clear();
        if (System.nanoTime() - nextPingNs >= 0) {
          nextPingNs += KEEPALIVE_NS;
          keepAlive();
        }

        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
      }
    } catch (IOException e) {
      if (!Thread.currentThread().isInterrupted()) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void keepAlive() throws IOException {
    for (SelectionKey key : selector.keys()) {
      var window = (Window) key.attachment();
      if (key.isValid()) {
        RawGrpc.ping((SocketChannel) key.channel());
        if (!window.isStalled && window.consumed > 0) {
          RawGrpc.grant((SocketChannel) key.channel(), window.consumed);
        }
      }
      window.consumed = 0;
    }
  }

  /// What all of them have received.
  long bytes() {
    return bytes.get();
  }

  @Override
  public void close() throws IOException {
    thread.interrupt();
    try {
      thread.join(TimeUnit.SECONDS.toMillis(5));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    for (SelectionKey key : selector.keys()) {
      key.channel().close();
    }
    selector.close();
  }
}
