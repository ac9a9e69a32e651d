package org.vexor.quic.message;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap.PrimitiveEntry;
import java.util.Iterator;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.vexor.quic.quiche.QuicheCalls;
import org.vexor.quic.quiche.Scratch;

/// Reads one message per unidirectional stream from an established connection, by calling quiche,
/// the QUIC library, directly. The channel's auto-read must be off. Event loop only.
@API(status = API.Status.STABLE)
public final class MessageReceiver {
  /// The error code that is sent in STOP_SENDING frames. Solana clients ignore its value.
  private static final int STOP_SENDING_CODE = 0;

  private final QuicChannel channel;
  private final Object quicheConnection;
  private final Scratch scratch;
  private final int maxBytes;
  private final long timeoutNs;
  private final MessageSink sink;
  private final LongObjectHashMap<PartialMessage> partialMessages = new LongObjectHashMap<>(4);

  /// A buffer from an already delivered message, kept for reuse, or null. Such buffers are needed
  /// often: a client that fills each packet completely splits most messages across two packets.
  private @Nullable PartialMessage reusablePartial;

  /// Creates a receiver. Must be called on the channel's event loop.
  ///
  /// @param maxBytes the maximum message size, from 1 to 65,535 bytes
  /// @param timeoutNs how long after its first byte [#expire] discards an incomplete message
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
    this.quicheConnection = QuicheCalls.connection(channel);
    this.scratch = Scratch.ofThread();
    this.maxBytes = maxBytes;
    this.timeoutNs = timeoutNs;
    this.sink = sink;
  }

  /// Reads the readable streams, up to the number that [MessageSink#allowance] returns.
  ///
  /// @return whether reading stopped at that limit, in which case more streams may be readable
  public boolean read(long nowNs) {
    int remaining = sink.allowance();
    long address = QuicheCalls.address(quicheConnection);
    if (address == -1) {
      return false;
    }
    if (remaining <= 0) {
      return true;
    }
    long iterator = QuicheCalls.readable(address);
    if (iterator == -1) {
      return false;
    }
    try {
      return read(iterator, remaining, nowNs);
    } finally {
      QuicheCalls.free(iterator);
    }
  }

  private boolean read(long iterator, int allowance, long nowNs) {
    long[] streams = scratch.streams();
    int remaining = allowance;
    int count;
    do {
      count = QuicheCalls.next(iterator, streams);
      for (int i = 0; i < count; i++) {
        // The sink may have closed the connection, in which case the address is -1.
        long address = QuicheCalls.address(quicheConnection);
        if (remaining-- == 0 || address == -1) {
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
        partialMessages.remove(stream);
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
  private boolean consume(long address, long stream, int count, boolean fin, long nowNs) {
    PartialMessage partial = partialMessages.isEmpty() ? null : partialMessages.get(stream);
    int length = count + (partial == null ? 0 : partial.length());
    if (length > maxBytes) {
      partialMessages.remove(stream);
      if (!fin) {
        int _ = QuicheCalls.shutdown(address, stream, QuicheCalls.SHUTDOWN_READ, STOP_SENDING_CODE);
      }
      sink.refused(MessageSink.Refusal.TOO_LARGE);
      return true;
    }
    if (!fin) {
      PartialMessage updated = partial == null ? startPartial(nowNs) : partial;
      updated.add(scratch, count);
      partialMessages.put(stream, updated);
      return false;
    }
    if (length == 0) {
      sink.refused(MessageSink.Refusal.EMPTY);
    } else if (partial == null) {
      sink.message(scratch.lend(count));
    } else {
      partialMessages.remove(stream);
      partial.add(scratch, count);
      sink.message(partial.toBuffer());
      reusablePartial = partial;
    }
    return true;
  }

  private PartialMessage startPartial(long nowNs) {
    PartialMessage partial = reusablePartial == null ? new PartialMessage() : reusablePartial;
    reusablePartial = null;
    partial.restart(nowNs);
    return partial;
  }

  /// Discards the incomplete messages whose timeout has expired, and sends STOP_SENDING for their
  /// streams.
  public void expire(long nowNs) {
    long address = QuicheCalls.address(quicheConnection);
    if (address == -1 || partialMessages.isEmpty()) {
      return;
    }
    int expired = 0;
    Iterator<PrimitiveEntry<PartialMessage>> entries = partialMessages.entries().iterator();
    while (entries.hasNext()) {
      PrimitiveEntry<PartialMessage> entry = entries.next();
      if (nowNs - entry.value().firstArrivalNs() > timeoutNs) {
        int _ =
            QuicheCalls.shutdown(
                address, entry.key(), QuicheCalls.SHUTDOWN_READ, STOP_SENDING_CODE);
        entries.remove();
        expired++;
      }
    }
    for (int i = 0; i < expired; i++) {
      sink.refused(MessageSink.Refusal.TOO_SLOW);
    }
  }

  /// Returns the number of incomplete messages.
  public int unfinished() {
    return partialMessages.size();
  }

  /// Sends the flow control updates that result from reading. This is needed only if [#read] was
  /// called outside the event loop's processing of received packets.
  public void flush() {
    if (QuicheCalls.address(quicheConnection) != -1) {
      QuicheCalls.sendAndFlush(channel);
    }
  }
}
