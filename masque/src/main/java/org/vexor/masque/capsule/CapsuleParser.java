package org.vexor.masque.capsule;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;

/// An incremental parser for the capsules (RFC 9297 §3.2) of a byte stream. Not thread-safe.
///
/// A value that is contiguous in the input is passed on as a slice; only a fragmented value is
/// copied.
public final class CapsuleParser implements AutoCloseable {
  private static final int HEADER_MAX_BYTES = 2 * Varint.MAX_BYTES;

  private final ByteBufAllocator allocator;
  private final CapsuleReceiver receiver;
  private final int maxValueBytes;
  private final byte[] header = new byte[HEADER_MAX_BYTES];
  private int headerBytes;
  private State state = State.HEADER;
  private long type;
  private long remainingBytes;
  private @Nullable ByteBuf value;

  private enum State {
    HEADER,
    VALUE,
    SKIP,
    MALFORMED
  }

  /// Creates a parser that passes capsules to `receiver`.
  ///
  /// @param allocator allocates the buffers in which fragmented values are reassembled
  /// @param maxValueBytes the maximum length of a value; capsules with longer values are skipped
  public CapsuleParser(ByteBufAllocator allocator, CapsuleReceiver receiver, int maxValueBytes) {
    this.allocator = allocator;
    this.receiver = receiver;
    this.maxValueBytes = maxValueBytes;
  }

  /// Consumes all readable bytes of `in`.
  ///
  /// @param in released by the caller
  /// @return false once the stream is malformed, which is permanent
  public boolean parse(ByteBuf in) {
    // A capsule with an empty value is complete even if no more bytes are readable.
    while (state != State.MALFORMED && (in.isReadable() || isValueComplete())) {
      switch (state) {
        case HEADER -> readHeader(in);
        case VALUE -> readValue(in);
        case SKIP -> skip(in);
        case MALFORMED -> {}
      }
    }
    if (state == State.MALFORMED) {
      in.skipBytes(in.readableBytes());
    }
    return state != State.MALFORMED;
  }

  private boolean isValueComplete() {
    return remainingBytes == 0 && (state == State.VALUE || state == State.SKIP);
  }

  private void readHeader(ByteBuf in) {
    while (in.isReadable()) {
      header[headerBytes++] = in.readByte();
      int typeBytes = Varint.lengthOfForm(header[0]);
      if (headerBytes > typeBytes) {
        int lengthBytes = Varint.lengthOfForm(header[typeBytes]);
        if (headerBytes == typeBytes + lengthBytes) {
          headerBytes = 0;
          beginCapsule(decodeVarint(0, typeBytes), decodeVarint(typeBytes, lengthBytes));
          return;
        }
      }
    }
  }

  private long decodeVarint(int offset, int length) {
    long bits = 0;
    for (int i = 0; i < length; i++) {
      bits = bits << Byte.SIZE | (header[offset + i] & 0xff);
    }
    return bits & (1L << (length * Byte.SIZE - 2)) - 1;
  }

  private void beginCapsule(long newType, long lengthBytes) {
    type = newType;
    remainingBytes = lengthBytes;
    boolean isAccepted = receiver.wants(newType, lengthBytes);
    boolean tooLong = lengthBytes > maxValueBytes;
    if (isAccepted && !tooLong) {
      state = State.VALUE;
    } else {
      state = State.SKIP;
      receiver.skipped(newType, lengthBytes, isAccepted);
    }
  }

  private void skip(ByteBuf in) {
    int skipped = (int) Math.min(remainingBytes, in.readableBytes());
    in.skipBytes(skipped);
    remainingBytes -= skipped;
    if (remainingBytes == 0) {
      state = State.HEADER;
    }
  }

  private void readValue(ByteBuf in) {
    ByteBuf partial = value;
    if (partial == null && in.readableBytes() >= remainingBytes) {
      ByteBuf completeValue = in.readSlice((int) remainingBytes);
      remainingBytes = 0;
      deliver(completeValue);
      return;
    }
    if (partial == null) {
      partial = allocator.buffer((int) remainingBytes);
      value = partial;
    }
    int chunkBytes = (int) Math.min(remainingBytes, in.readableBytes());
    partial.writeBytes(in, chunkBytes);
    remainingBytes -= chunkBytes;
    if (remainingBytes == 0) {
      value = null;
      try {
        deliver(partial);
      } finally {
        partial.release();
      }
    }
  }

  private void deliver(ByteBuf completeValue) {
    state = State.HEADER;
    if (!receiver.capsule(type, completeValue)) {
      state = State.MALFORMED;
    }
  }

  /// Signals the end of the stream.
  ///
  /// @return false if it ends inside a capsule
  public boolean finish() {
    return state == State.HEADER && headerBytes == 0;
  }

  /// The capacity of the buffer that holds an incomplete value, in bytes.
  public int heldBytes() {
    return value == null ? 0 : value.capacity();
  }

  /// Stops the parser and releases the buffer of an incomplete value. Idempotent.
  @Override
  public void close() {
    state = State.MALFORMED;
    if (value != null) {
      value.release();
      value = null;
    }
  }
}
