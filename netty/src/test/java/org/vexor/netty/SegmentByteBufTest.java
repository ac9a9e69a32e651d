package org.vexor.netty;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.util.IllegalReferenceCountException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Compares [SegmentByteBuf] with Netty's heap buffer.
@ExtendWith(LeakCheck.Extension.class)
final class SegmentByteBufTest {
  private static final int GUARD_BYTES = 13;

  private static final ByteBuf DIRECT_SOURCE = Unpooled.directBuffer().writeShort(0x0304);

  /// Operations that read or write at a given index.
  private static final List<BiFunction<ByteBuf, Integer, Object>> ACCESSES =
      List.of(
          (buffer, index) -> buffer.getByte(index),
          (buffer, index) -> buffer.getShort(index),
          (buffer, index) -> buffer.getShortLE(index),
          (buffer, index) -> buffer.getMedium(index),
          (buffer, index) -> buffer.getUnsignedMedium(index),
          (buffer, index) -> buffer.getMediumLE(index),
          (buffer, index) -> buffer.getInt(index),
          (buffer, index) -> buffer.getIntLE(index),
          (buffer, index) -> buffer.getLong(index),
          (buffer, index) -> buffer.getLongLE(index),
          (buffer, index) -> buffer.setByte(index, 0x1fe),
          (buffer, index) -> buffer.setShort(index, 0x1a2b3),
          (buffer, index) -> buffer.setShortLE(index, 0x1a2b3),
          (buffer, index) -> buffer.setMedium(index, 0xa1b2c3d4),
          (buffer, index) -> buffer.setMediumLE(index, 0xa1b2c3d4),
          (buffer, index) -> buffer.setInt(index, 0xa1b2c3d4),
          (buffer, index) -> buffer.setIntLE(index, 0xa1b2c3d4),
          (buffer, index) -> buffer.setLong(index, 0xa1b2c3d4e5f60718L),
          (buffer, index) -> buffer.setLongLE(index, 0xa1b2c3d4e5f60718L),
          (buffer, index) -> buffer.setBytes(index, new byte[] {9, 8, 7}),
          (buffer, index) -> buffer.setBytes(index, ByteBuffer.wrap(new byte[] {6, 5, 4, 3})),
          (buffer, index) ->
              buffer.setBytes(index, Unpooled.wrappedBuffer(new byte[] {1, 2}), 0, 2),
          (buffer, index) -> buffer.setBytes(index, DIRECT_SOURCE, 0, 2),
          (buffer, index) -> buffer.setZero(index, 3),
          (buffer, index) -> buffer.indexOf(index, buffer.capacity(), (byte) 0),
          (buffer, index) -> buffer.slice(index, 4).getInt(0),
          (buffer, index) -> buffer.nioBuffer(index, 8).getLong(),
          (buffer, index) -> buffer.internalNioBuffer(index, 8).getLong(),
          (buffer, index) -> heapCopy(buffer.copy(index, 8)));

  @Property(tries = 300)
  void agreesWithAHeapBuffer(@ForAll long seed, @ForAll @IntRange(min = 16, max = 60) int length) {
    var random = new SplittableRandom(seed);
    byte[] content = new byte[length];
    random.nextBytes(content);
    ByteBuf expected = Unpooled.copiedBuffer(content);
    GuardedBuffer buffer = wrap(content);
    for (int i = 0; i < 50; i++) {
      var access = ACCESSES.get(random.nextInt(ACCESSES.size()));
      int index = random.nextInt(length - 8);
      Object expectedResult = access.apply(expected, index);
      Object actualResult = access.apply(buffer, index);
      assertEquals(expectedResult, actualResult);
      assertEquals(expected, buffer);
    }
    assertEquals(expected.hashCode(), buffer.hashCode());
    buffer.assertGuardBytesIntact();
  }

  @Test
  void copiesToEveryKindOfDestination() throws IOException {
    byte[] content = {1, 2, 3, 4, 5, 6, 7, 8};
    GuardedBuffer buffer = wrap(content);
    assertEquals(Unpooled.wrappedBuffer(content), Unpooled.buffer().writeBytes(buffer, 0, 8));
    assertEquals(
        Unpooled.wrappedBuffer(content),
        heapCopy(Unpooled.directBuffer().writeBytes(buffer, 0, 8)));
    var composite = Unpooled.compositeBuffer();
    composite.addComponent(true, Unpooled.directBuffer(4, 4).writeZero(4));
    composite.addComponent(true, Unpooled.buffer(4, 4).writeZero(4));
    composite.setBytes(0, buffer, 0, 8);
    assertEquals(Unpooled.wrappedBuffer(content), heapCopy(composite));
    var destination = ByteBuffer.allocate(8);
    buffer.getBytes(0, destination);
    assertEquals(0, destination.remaining());
    assertArrayEquals(content, destination.array());
    var out = new ByteArrayOutputStream();
    buffer.getBytes(0, out, 4);
    assertArrayEquals(new byte[] {1, 2, 3, 4}, out.toByteArray());
    var in = new ByteArrayInputStream(new byte[] {11, 12, 13});
    assertEquals(2, buffer.setBytes(0, in, 2));
    assertEquals(0x0b0c0304, buffer.getInt(0));
    buffer.assertGuardBytesIntact();
  }

  @Test
  void transfersToAndFromFileChannel(@TempDir Path directory) throws IOException {
    GuardedBuffer buffer = wrap(new byte[] {1, 2, 3, 4, 5, 6, 7, 8});
    try (var file =
        FileChannel.open(
            directory.resolve("f"),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE)) {
      assertEquals(4, buffer.getBytes(0, file, 4));
      assertEquals(4, buffer.getBytes(4, file, 4, 4));
      file.position(6);
      assertEquals(2, buffer.setBytes(0, file, 2));
      assertEquals(3, buffer.setBytes(2, file, 1, 3));
    }
    assertEquals(0x0708020304060708L, buffer.getLong(0));
    buffer.assertGuardBytesIntact();
  }

  @Test
  void exposesMemoryAddress() {
    GuardedBuffer buffer = wrap(new byte[] {1, 2, 3, 4});
    assertTrue(buffer.hasMemoryAddress() && buffer.isDirect());
    assertEquals(buffer.memory.address() + GUARD_BYTES, buffer.memoryAddress());
  }

  @Test
  void enforcesBoundsAndReferenceCount() {
    GuardedBuffer buffer = wrap(new byte[] {1, 2, 3, 4});
    assertThrows(IndexOutOfBoundsException.class, () -> buffer.getInt(1));
    assertThrows(IndexOutOfBoundsException.class, () -> buffer.writeByte(1));
    assertThrows(IllegalArgumentException.class, () -> buffer.capacity(5));
    buffer.capacity(2);
    assertThrows(IndexOutOfBoundsException.class, () -> buffer.getByte(2));
    assertTrue(buffer.release());
    assertThrows(IllegalReferenceCountException.class, () -> buffer.getByte(0));
  }

  @Test
  void reuseResetsIndexesAndMarks() {
    GuardedBuffer buffer = wrap(new byte[] {1, 2, 3, 4});
    buffer.skipBytes(2).markReaderIndex();
    assertTrue(buffer.release());
    buffer.wrap(buffer.memory, 0, 3);
    assertEquals(3, buffer.readableBytes());
    buffer.skipBytes(1).resetReaderIndex();
    assertEquals(0, buffer.readerIndex(), "no mark of an earlier life");
  }

  /// Copies a buffer to an unpooled heap buffer, and releases the original.
  private static ByteBuf heapCopy(ByteBuf original) {
    ByteBuf copy = Unpooled.copiedBuffer(ByteBufUtil.getBytes(original));
    assertTrue(original.release());
    return copy;
  }

  private static GuardedBuffer wrap(byte[] content) {
    var buffer = new GuardedBuffer(content.length);
    buffer.wrap(buffer.memory, GUARD_BYTES, content.length);
    buffer.setBytes(0, content);
    return buffer;
  }

  /// A buffer with guard bytes before and after its range, which reveal out-of-bounds writes.
  private static final class GuardedBuffer extends SegmentByteBuf {
    private static final byte GUARD_VALUE = 0x55;

    private final MemorySegment memory;

    GuardedBuffer(int length) {
      memory = Arena.ofAuto().allocate(GUARD_BYTES + length + GUARD_BYTES);
      memory.fill(GUARD_VALUE);
    }

    void assertGuardBytesIntact() {
      for (int i = 0; i < GUARD_BYTES; i++) {
        assertEquals(GUARD_VALUE, memory.get(java.lang.foreign.ValueLayout.JAVA_BYTE, i));
        assertEquals(
            GUARD_VALUE,
            memory.get(java.lang.foreign.ValueLayout.JAVA_BYTE, memory.byteSize() - 1 - i));
      }
    }

    @Override
    protected void deallocate() {}
  }
}
