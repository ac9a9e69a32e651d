package org.vexor.bench.stream;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.vexor.bench.process.MachineStalls;
import org.vexor.proto.SubscribeUpdateDeshred;

/// A `SubscribeDeshred` client that only reads, and parses its bytes after the period.
final class SocketReceiver implements Receiver {
  private static final int CAPACITY = 16 << 20;

  private final SocketChannel socket;
  private final ByteBuffer received = ByteBuffer.allocateDirect(CAPACITY);

  /// The time of each read, by the number of bytes that had been received after it.
  private final NavigableMap<Integer, Long> readNs = new ConcurrentSkipListMap<>();

  private final FutureTask<Boolean> reader = new FutureTask<>(this::read);

  /// Subscribes, and waits for the pong, which is the first message.
  SocketReceiver(InetSocketAddress node) throws IOException, InterruptedException {
    socket = SocketChannel.open(node);
    RawGrpc.call(socket, "SubscribeDeshred", false);
    RawGrpc.grant(socket, CAPACITY);
    RawGrpc.send(socket, REQUEST.toByteArray());
    Thread.ofPlatform().daemon().start(reader);
    long startNs = System.nanoTime();
    while (payload(new TreeMap<>()).limit() == 0) {
      if (System.nanoTime() - startNs > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS)) {
        socket.close();
        throw new IOException("cannot subscribe to " + node);
      }
      Thread.sleep(5);
    }
  }

  /// Returns whether the connection lasted until [#finish].
  private boolean read() throws IOException {
    boolean _ = MachineStalls.setRealTime(PRIORITY);
    ByteBuffer free = received.duplicate();
    try {
      while (socket.read(free) > 0) {
        long nowNs = System.nanoTime();
        readNs.put(free.position(), nowNs);
      }
      return false;
    } catch (ClosedChannelException _) {
      return true;
    }
  }

  /// Returns the contents of the complete DATA frames.
  ///
  /// @param shifts receives, by each frame's offset in the result, the bytes omitted before it
  private ByteBuffer payload(NavigableMap<Integer, Integer> shifts) {
    int end = readNs.isEmpty() ? 0 : readNs.lastKey();
    ByteBuffer payload = ByteBuffer.allocate(end);
    for (int start = RawGrpc.FRAME_HEADER_BYTES; start <= end; ) {
      int lengthAndType = received.getInt(start - RawGrpc.FRAME_HEADER_BYTES);
      int length = lengthAndType >>> Byte.SIZE;
      if ((byte) lengthAndType == RawGrpc.DATA && start + length <= end) {
        shifts.put(payload.position(), start - payload.position());
        payload.put(received.slice(start, length));
      }
      start += length + RawGrpc.FRAME_HEADER_BYTES;
    }
    return payload.flip();
  }

  @Override
  public List<Receipt> finish() throws IOException, InterruptedException {
    socket.close();
    try {
      if (!reader.get()) {
        throw new IOException("the subscription ended during a period");
      }
    } catch (ExecutionException e) {
      throw new IOException("cannot read the subscription", e);
    }
    NavigableMap<Integer, Integer> shifts = new TreeMap<>();
    ByteBuffer payload = payload(shifts);
    List<Receipt> receipts = new ArrayList<>();
    for (int start = RawGrpc.MESSAGE_HEADER_BYTES; start <= payload.limit(); ) {
      int end = start + payload.getInt(start - Integer.BYTES);
      if (end <= payload.limit()) {
        var update = SubscribeUpdateDeshred.parseFrom(payload.slice(start, end - start));
        int receivedBytes = end + shifts.lowerEntry(end).getValue();
        if (update.hasDeshredTransaction()) {
          receipts.add(Receipt.of(update, readNs.ceilingEntry(receivedBytes).getValue()));
        }
      }
      start = end + RawGrpc.MESSAGE_HEADER_BYTES;
    }
    return receipts;
  }
}
