package org.vexor.quic.quiche;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.FastThreadLocal;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;

/// Native scratch memory for calls into quiche, the QUIC library. It consists of a data buffer and
/// the output parameters of a stream read. The connections of one event loop share one instance, so
/// its contents are valid only until the next use.
public final class Scratch {
  /// The size of the data buffer, which is larger than any message or datagram.
  public static final int CAPACITY_BYTES = 64 * 1024;

  /// The number of stream IDs that are fetched from quiche in one call.
  private static final int STREAM_ID_BATCH = 128;

  private static final int READ_OUTPUTS_BYTES = 16;
  private static final int RESET_CODE_OFFSET = 8;

  private static final FastThreadLocal<Scratch> THREAD_INSTANCE =
      new FastThreadLocal<>() {
        @Override
        protected Scratch initialValue() {
          return new Scratch();
        }
      };

  private final MemorySegment memory;
  private final MemorySegment readOutputs;
  private final ByteBuffer bytes;
  private final ByteBuf buffer;
  private final long[] streams = new long[STREAM_ID_BATCH];

  private Scratch() {
    memory = Arena.ofAuto().allocate(CAPACITY_BYTES);
    readOutputs = Arena.ofAuto().allocate(READ_OUTPUTS_BYTES, Long.BYTES);
    bytes = memory.asByteBuffer();
    buffer = Unpooled.wrappedBuffer(memory.asByteBuffer());
  }

  /// Returns the instance of the calling thread.
  public static Scratch ofThread() {
    return THREAD_INSTANCE.get();
  }

  /// Returns the reusable array for a batch of stream IDs.
  public long[] streams() {
    return streams;
  }

  /// Returns the native address of the data buffer.
  public long address() {
    return memory.address();
  }

  /// Returns the address to which quiche writes a stream read's FIN flag.
  public long endFlagAddress() {
    return readOutputs.address();
  }

  /// Returns the address to which quiche writes the error code if a stream read finds the stream
  /// reset.
  public long resetCodeAddress() {
    return readOutputs.address() + RESET_CODE_OFFSET;
  }

  /// Returns whether the last stream read set the FIN flag.
  public boolean ended() {
    return readOutputs.get(ValueLayout.JAVA_BYTE, 0) != 0;
  }

  /// Copies `length` bytes from `source` to the start of the data buffer.
  public void fill(byte[] source, int offset, int length) {
    MemorySegment.copy(source, offset, memory, ValueLayout.JAVA_BYTE, 0, length);
  }

  /// Copies the first `length` bytes of the data buffer to `target`, starting at `offset`.
  public void copyTo(byte[] target, int offset, int length) {
    MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, 0, target, offset, length);
  }

  /// Returns the data buffer as a `ByteBuf`, into which other buffers can be copied without
  /// allocating. It must not be released.
  public ByteBuf buffer() {
    return buffer;
  }

  /// Returns a view of the first `length` bytes of the data buffer, which is valid until the buffer
  /// is next used.
  public ByteBuffer lend(int length) {
    return bytes.clear().limit(length);
  }
}
