package org.vexor.quic.message;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap.PrimitiveEntry;
import java.util.Iterator;
import org.vexor.quic.quiche.QuicheCalls;
import org.vexor.quic.quiche.Scratch;

/// Reads one message per unidirectional stream from an established connection. The channel's
/// auto-read must be off. Event loop only.
public final class MessageReceiver {
  /// The error code that is sent in STOP_SENDING frames. Solana clients ignore its value.
  private static final int STOP_SENDING_CODE = 0;

  private final QuicChannel channel;
  private final Object connection;
  private final Scratch scratch;
  private final int maxBytes;
  private final long timeoutNs;
  private final MessageSink sink;
  private final LongObjectHashMap<PartialMessage> unfinished = new LongObjectHashMap<>(4);

  /// Creates a receiver. Must be called on the channel's event loop.
  ///
  /// @param maxBytes the maximum message size, which must be less than 64 KiB
  /// @param timeoutNs the maximum time between the first and the last byte of a message
  public MessageReceiver(QuicChannel channel, int maxBytes, long timeoutNs, MessageSink sink) {
    if (maxBytes < 1 || maxBytes >= Scratch.CAPACITY_BYTES) {
      throw new IllegalArgumentException(
          "the maximum message size "
              + maxBytes
              + " is not between 1 and "
              + (Scratch.CAPACITY_BYTES - 1)
              + " bytes");
    }
    this.channel = channel;
    this.connection = QuicheCalls.connection(channel);
    this.scratch = Scratch.ofThread();
    this.maxBytes = maxBytes;
    this.timeoutNs = timeoutNs;
    this.sink = sink;
  }

  /// Reads the readable streams, up to the number that [MessageSink#allowance] returns.
  ///
  /// @return whether reading stopped at that limit, in which case more streams may be readable
  public boolean read(long nowNs) {
    int left = sink.allowance();
    long address = QuicheCalls.address(connection);
    if (address == -1) {
      return false;
    }
    if (left <= 0) {
      return true;
    }
    long iterator = QuicheCalls.readable(address);
    if (iterator == -1) {
      return false;
    }
    try {
      return read(iterator, left, nowNs);
    } finally {
      QuicheCalls.free(iterator);
    }
  }

  private boolean read(long iterator, int allowance, long nowNs) {
    long[] streams = scratch.streams();
    int left = allowance;
    int count;
    do {
      count = QuicheCalls.next(iterator, streams);
      for (int i = 0; i < count; i++) {
        // The sink may have closed the connection, in which case the address is -1.
        long address = QuicheCalls.address(connection);
        if (left-- == 0 || address == -1) {
          return address != -1;
        }
        readStream(address, streams[i], nowNs);
      }
    } while (count == streams.length);
    return false;
  }

  private void readStream(long address, long stream, long nowNs) {
    boolean finished = false;
    while (!finished) {
      int count =
          QuicheCalls.receive(
              address,
              stream,
              scratch.address(),
              Scratch.CAPACITY_BYTES,
              scratch.endFlagAddress(),
              scratch.resetCodeAddress());
      if (count == QuicheCalls.DONE) {
        return;
      }
      if (count < 0) {
        unfinished.remove(stream);
        sink.refused(MessageSink.Refusal.RESET);
        return;
      }
      finished = consume(address, stream, count, scratch.ended(), nowNs);
    }
  }

  /// Processes the `count` bytes that were just read into the scratch buffer.
  ///
  /// @param fin whether these are the last bytes of the stream
  /// @return whether the stream needs no more reading
  private boolean consume(long address, long stream, int count, boolean ended, long nowNs) {
    PartialMessage before = unfinished.isEmpty() ? null : unfinished.get(stream);
    int length = count + (before == null ? 0 : before.length());
    if (length > maxBytes) {
      unfinished.remove(stream);
      if (!ended) {
        int _ = QuicheCalls.shutdown(address, stream, QuicheCalls.SHUTDOWN_READ, STOP_SENDING_CODE);
      }
      sink.refused(MessageSink.Refusal.TOO_LARGE);
      return true;
    }
    if (!ended) {
      PartialMessage now = before == null ? new PartialMessage(count, nowNs) : before;
      now.add(scratch, count);
      unfinished.put(stream, now);
      return false;
    }
    if (length == 0) {
      sink.refused(MessageSink.Refusal.EMPTY);
    } else if (before == null) {
      sink.message(scratch.lend(count));
    } else {
      unfinished.remove(stream);
      before.add(scratch, count);
      sink.message(before.toBuffer());
    }
    return true;
  }

  /// Discards the incomplete messages whose timeout has expired, and sends STOP_SENDING for their
  /// streams.
  public void expire(long nowNs) {
    long address = QuicheCalls.address(connection);
    if (address == -1 || unfinished.isEmpty()) {
      return;
    }
    int expired = 0;
    Iterator<PrimitiveEntry<PartialMessage>> all = unfinished.entries().iterator();
    while (all.hasNext()) {
      PrimitiveEntry<PartialMessage> entry = all.next();
      if (nowNs - entry.value().sinceNs() > timeoutNs) {
        int _ =
            QuicheCalls.shutdown(
                address, entry.key(), QuicheCalls.SHUTDOWN_READ, STOP_SENDING_CODE);
        all.remove();
        expired++;
      }
    }
    for (int i = 0; i < expired; i++) {
      sink.refused(MessageSink.Refusal.TOO_SLOW);
    }
  }

  /// Returns the number of incomplete messages.
  public int unfinished() {
    return unfinished.size();
  }

  /// Sends the flow control updates that result from reading. This is needed only if [#read] was
  /// called outside the event loop's processing of received packets.
  public void flush() {
    if (QuicheCalls.address(connection) != -1) {
      QuicheCalls.sendAndFlush(channel);
    }
  }
}
