package org.vexor.quic.message;

import io.netty.handler.codec.quic.QuicChannel;
import org.vexor.quic.quiche.QuicheCalls;
import org.vexor.quic.quiche.Scratch;

/// Sends one message per unidirectional stream on an established connection. Event loop only.
///
/// @param <T> the caller's handle for a message
public final class MessageSender<T> {
  /// The result of an offer.
  public enum Taken {
    /// The message was accepted; any remainder is written as capacity becomes available.
    YES,

    /// The peer's stream limit is reached.
    NO_CREDIT,

    /// The congestion window, flow control or the sender's in-flight limit allows no more.
    NO_ROOM,

    /// The connection is closed.
    CLOSED
  }

  /// Receives the outcomes of messages, in the order in which they were accepted.
  public interface Outcome<T> {
    /// The peer has acknowledged the whole message.
    ///
    /// @param takenNs the time that was passed to the offer
    void acknowledged(T message, long takenNs);

    /// The peer has sent STOP_SENDING.
    void stopped(T message, long takenNs);
  }

  /// The initial size of the ring, which is enough for most connections.
  private static final int INITIAL_SLOTS = 16;

  private final QuicChannel channel;
  private final Object connection;
  private final Scratch scratch;
  private final Outcome<T> outcome;
  private final int maxInFlight;
  private final Runnable sendPackets;
  private Object[] messages = new Object[INITIAL_SLOTS];
  private long[] streams = new long[INITIAL_SLOTS];
  private long[] takenNs = new long[INITIAL_SLOTS];
  private int mask = INITIAL_SLOTS - 1;
  private long head;
  private long tail;

  /// The last accepted message; quiche has not yet taken the bytes from `remainderOffset` on.
  private byte[] remainder = {};

  private int remainderOffset;

  /// @param underWay the maximum number of unacknowledged messages
  public MessageSender(QuicChannel channel, int underWay, Outcome<T> outcome) {
    this(channel, underWay, outcome, () -> QuicheCalls.sendAndFlush(channel));
  }

  /// Creates a sender that flushes by another path than Netty's pipeline.
  ///
  /// @param sendPackets sends the packets that quiche has pending for the connection
  public MessageSender(
      QuicChannel channel, int maxInFlight, Outcome<T> outcome, Runnable sendPackets) {
    this.sendPackets = sendPackets;
    this.channel = channel;
    this.connection = QuicheCalls.connection(channel);
    this.scratch = Scratch.ofThread();
    this.outcome = outcome;
    this.maxInFlight = maxInFlight;
  }

  /// Returns how many more streams the peer allows.
  public long credit() {
    long address = QuicheCalls.address(connection);
    return address == -1 ? 0 : QuicheCalls.streamsLeft(address);
  }

  /// Accepts a message if its stream can be opened now. It is sent at the next [#flush], or at the
  /// end of the current read batch.
  ///
  /// @param bytes 1 to 65,535 bytes, which must not change until they are acknowledged
  /// @param nowNs passed back with the outcome
  public Taken offer(T message, byte[] bytes, long nowNs) {
    long address = QuicheCalls.address(connection);
    if (address == -1) {
      return Taken.CLOSED;
    }
    if (tail - head >= maxInFlight || !writeRemainder(address)) {
      return Taken.NO_ROOM;
    }
    if (QuicheCalls.streamsLeft(address) <= 0) {
      return Taken.NO_CREDIT;
    }
    if (tail - head > mask) {
      grow();
    }
    int slot = (int) tail & mask;
    streams[slot] = QuicheCalls.nextStream(channel);
    // Interleaving would delay every message that spans packets. A failure recurs on the write.
    int _ = QuicheCalls.openSequential(address, streams[slot]);
    messages[slot] = message;
    takenNs[slot] = nowNs;
    tail++;
    remainder = bytes;
    remainderOffset = 0;
    boolean _ = writeRemainder(address);
    return Taken.YES;
  }

  private void grow() {
    int slots = 2 * (mask + 1);
    var moreMessages = new Object[slots];
    var moreStreams = new long[slots];
    var moreTakenNs = new long[slots];
    for (long i = head; i < tail; i++) {
      int from = (int) i & mask;
      int to = (int) i & (slots - 1);
      moreMessages[to] = messages[from];
      moreStreams[to] = streams[from];
      moreTakenNs[to] = takenNs[from];
    }
    messages = moreMessages;
    streams = moreStreams;
    takenNs = moreTakenNs;
    mask = slots - 1;
  }

  /// Writes the remainder of the last message, and returns whether quiche has all of it.
  private boolean writeRemainder(long address) {
    if (remainderOffset == remainder.length) {
      return true;
    }
    int length = remainder.length - remainderOffset;
    scratch.fill(remainder, remainderOffset, length);
    long stream = streams[(int) (tail - 1) & mask];
    int taken = QuicheCalls.send(address, stream, scratch.address(), length, true);
    if (taken >= 0) {
      remainderOffset += taken;
    } else if (taken != QuicheCalls.DONE) {
      // The peer stopped the stream or the connection is closing; settle() or the close reports it.
      remainderOffset = remainder.length;
    }
    return remainderOffset == remainder.length;
  }

  /// Reports the outcomes known so far, and continues a partly written message. Call it when
  /// packets have arrived.
  public void settle() {
    while (head != tail) {
      long address = QuicheCalls.address(connection);
      if (address == -1) {
        return;
      }
      boolean whole = head + 1 != tail || writeRemainder(address);
      int slot = (int) head & mask;
      long capacity = whole ? QuicheCalls.capacity(address, streams[slot]) : 0;
      if (capacity >= 0) {
        // The newest message may be partly written while the oldest is still in flight.
        boolean _ = writeRemainder(address);
        return;
      }
      long beganNs = takenNs[slot];
      T message = removeOldest();
      if (capacity == QuicheCalls.STREAM_STOPPED) {
        outcome.stopped(message, beganNs);
      } else {
        outcome.acknowledged(message, beganNs);
      }
    }
  }

  @SuppressWarnings({
    "unchecked",
    "NullAway"
  }) // The slots from head to tail hold messages of type T.
  private T removeOldest() {
    int slot = (int) head & mask;
    T message = (T) messages[slot];
    messages[slot] = null;
    head++;
    return message;
  }

  /// Sends the accepted messages. Needed only outside a read batch.
  public void flush() {
    if (QuicheCalls.address(connection) != -1) {
      sendPackets.run();
    }
  }

  /// Returns the number of accepted messages without an outcome.
  public int underWay() {
    return (int) (tail - head);
  }

  /// Removes and returns the oldest message without an outcome, after the connection has closed.
  ///
  /// @throws IllegalStateException if [#underWay] is 0
  public T abandon() {
    if (head == tail) {
      throw new IllegalStateException("no message is in flight");
    }
    return removeOldest();
  }
}
