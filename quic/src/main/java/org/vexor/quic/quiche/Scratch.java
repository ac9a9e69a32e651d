package org.vexor.quic.quiche;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.FastThreadLocal;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;

/// Native scratch memory for calls into quiche, shared by the connections of one event loop. Each
/// call overwrites its contents.
public final class Scratch {
  /// Larger than any message.
  public static final int CAPACITY_BYTES = 64 * 1024;

  /// The number of stream IDs fetched per call.
  private static final int STREAM_ID_BATCH = 128;

  private static final int FLAGS_BYTES = 16;
  private static final int RESET_CODE_OFFSET = 8;

  private static final FastThreadLocal<Scratch> OF_THREAD =
      new FastThreadLocal<>() {
        @Override
        protected Scratch initialValue() {
          return new Scratch();
        }
      };

  private final MemorySegment memory;
  private final MemorySegment flags;
  private final ByteBuffer bytes;
  private final ByteBuf buffer;
  private final long[] streams = new long[STREAM_ID_BATCH];

  private Scratch() {
    memory = Arena.ofAuto().allocate(CAPACITY_BYTES);
    flags = Arena.ofAuto().allocate(FLAGS_BYTES, Long.BYTES);
    bytes = memory.asByteBuffer();
    buffer = Unpooled.wrappedBuffer(memory.asByteBuffer());
  }

  /// Returns the instance of the calling event loop.
  public static Scratch ofThread() {
    return OF_THREAD.get();
  }

  /// Returns the reusable array for a batch of stream IDs.
  public long[] streams() {
    return streams;
  }

  public long address() {
    return memory.address();
  }

  /// Returns the address to which quiche writes a stream read's FIN flag.
  public long endFlagAddress() {
    return flags.address();
  }

  public long resetCodeAddress() {
    return flags.address() + RESET_CODE_OFFSET;
  }

  /// Returns whether the last stream read set the FIN flag.
  public boolean ended() {
    return flags.get(ValueLayout.JAVA_BYTE, 0) != 0;
  }

  public void fill(byte[] source, int offset, int length) {
    MemorySegment.copy(source, offset, memory, ValueLayout.JAVA_BYTE, 0, length);
  }

  public void copyTo(byte[] target, int offset, int length) {
    MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, 0, target, offset, length);
  }

  /// Returns the memory as a buffer, into which other buffers copy without allocating. It must not
  /// be released.
  public ByteBuf buffer() {
    return buffer;
  }

  /// Returns a view of the first `length` bytes, valid until the next use of this memory.
  public ByteBuffer lend(int length) {
    return bytes.clear().limit(length);
  }
}
