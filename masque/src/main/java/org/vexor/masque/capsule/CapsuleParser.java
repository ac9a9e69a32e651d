package org.vexor.masque.capsule;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;

/// An incremental parser for the capsules (RFC 9297 §3.2) of a byte stream. A capsule consists of a
/// type, a length and a value. Not thread-safe.
///
/// A value that arrives within one input buffer is passed to the receiver as a slice. Only a value
/// that is fragmented across buffers is copied.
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

  /// The buffer in which a fragmented value is being reassembled, or null.
  private @Nullable ByteBuf partialValue;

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

  /// Parses and consumes all readable bytes of `in`, which the caller must release.
  ///
  /// @return false if the receiver has reported a malformed capsule, in this call or an earlier
  ///   one, or if the parser is closed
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
    // Clear the two most significant bits, which encode the integer's length.
    return bits & (1L << (length * Byte.SIZE - 2)) - 1;
  }

  private void beginCapsule(long newType, long lengthBytes) {
    type = newType;
    remainingBytes = lengthBytes;
    boolean isWanted = receiver.wants(newType, lengthBytes);
    boolean tooLong = lengthBytes > maxValueBytes;
    if (isWanted && !tooLong) {
      state = State.VALUE;
    } else {
      state = State.SKIP;
      // If the receiver wanted this capsule, it is skipped because it is too long.
      receiver.skipped(newType, lengthBytes, isWanted);
    }
  }

  private void skip(ByteBuf in) {
    int skippedBytes = (int) Math.min(remainingBytes, in.readableBytes());
    in.skipBytes(skippedBytes);
    remainingBytes -= skippedBytes;
    if (remainingBytes == 0) {
      state = State.HEADER;
    }
  }

  private void readValue(ByteBuf in) {
    ByteBuf buffer = partialValue;
    if (buffer == null && in.readableBytes() >= remainingBytes) {
      ByteBuf completeValue = in.readSlice((int) remainingBytes);
      remainingBytes = 0;
      deliver(completeValue);
      return;
    }
    if (buffer == null) {
      buffer = allocator.buffer((int) remainingBytes);
      partialValue = buffer;
    }
    int chunkBytes = (int) Math.min(remainingBytes, in.readableBytes());
    buffer.writeBytes(in, chunkBytes);
    remainingBytes -= chunkBytes;
    if (remainingBytes == 0) {
      partialValue = null;
      try {
        deliver(buffer);
      } finally {
        buffer.release();
      }
    }
  }

  private void deliver(ByteBuf completeValue) {
    state = State.HEADER;
    if (!receiver.capsule(type, completeValue)) {
      state = State.MALFORMED;
    }
  }

  /// Checks whether the stream may end at the current position.
  ///
  /// @return false if the input so far ends inside a capsule, or the parser has failed or is closed
  public boolean finish() {
    return state == State.HEADER && headerBytes == 0;
  }

  /// Returns the capacity in bytes of the buffer that holds an incomplete value, or 0 if there is
  /// no such buffer.
  public int heldBytes() {
    return partialValue == null ? 0 : partialValue.capacity();
  }

  /// Stops the parser and releases the buffer of an incomplete value. Idempotent.
  @Override
  public void close() {
    state = State.MALFORMED;
    if (partialValue != null) {
      partialValue.release();
      partialValue = null;
    }
  }
}
