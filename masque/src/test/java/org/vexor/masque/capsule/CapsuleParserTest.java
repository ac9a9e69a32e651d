package org.vexor.masque.capsule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/// Tests [CapsuleParser] with a receiver that accepts only DATAGRAM capsules (type 0).
final class CapsuleParserTest {
  private static final long ACCEPTED_TYPE = CapsuleType.DATAGRAM;
  private static final int MAX_VALUE_BYTES = 4_096;

  /// The receiver's calls: `TYPE:HEX_VALUE` for a delivered capsule, and `TYPE skipped LENGTH` for
  /// a skipped one. The type is decimal.
  private final List<String> events = new ArrayList<>();

  private boolean isValueWellFormed = true;
  private final CapsuleParser parser = parser(MAX_VALUE_BYTES);

  private CapsuleParser parser(int maxValueBytes) {
    return new CapsuleParser(
        UnpooledByteBufAllocator.DEFAULT,
        new CapsuleReceiver() {
          @Override
          public boolean wants(long type, long lengthBytes) {
            return type == ACCEPTED_TYPE;
          }

          @Override
          public boolean capsule(long type, ByteBuf value) {
            events.add(type + ":" + ByteBufUtil.hexDump(value));
            return isValueWellFormed;
          }

          @Override
          public void skipped(long type, long lengthBytes, boolean tooLong) {
            events.add(type + " skipped " + lengthBytes + (tooLong ? " too long" : ""));
          }
        },
        maxValueBytes);
  }

  private static ByteBuf capsule(long type, byte[] value) {
    ByteBuf out = Unpooled.buffer();
    CapsuleWriter.write(out, type, Unpooled.wrappedBuffer(value));
    return out;
  }

  private static ByteBuf hex(String text) {
    return Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(text.replace(" ", "")));
  }

  @Test
  void parsesAStreamSplitAtAnyByte() {
    ByteBuf stream =
        Unpooled.wrappedBuffer(
            capsule(ACCEPTED_TYPE, new byte[] {1, 2, 3}),
            capsule(CapsuleType.reserved(1), new byte[100]),
            capsule(ACCEPTED_TYPE, new byte[0]),
            capsule(ACCEPTED_TYPE, new byte[] {4}));
    for (int chunkBytes = 0; chunkBytes <= stream.readableBytes(); chunkBytes++) {
      events.clear();
      try (CapsuleParser newParser = parser(MAX_VALUE_BYTES)) {
        assertTrue(newParser.parse(stream.slice(0, chunkBytes)));
        assertTrue(newParser.parse(stream.slice(chunkBytes, stream.readableBytes() - chunkBytes)));
        assertTrue(newParser.finish());
      }
      assertEquals(
          List.of("0:010203", "64 skipped 100", "0:", "0:04"), events, "split at " + chunkBytes);
    }
  }

  @Test
  void readsByteByByte() {
    ByteBuf stream =
        Unpooled.wrappedBuffer(
            capsule(0x1234, new byte[5]), capsule(ACCEPTED_TYPE, new byte[] {9, 8}));
    while (stream.isReadable()) {
      assertTrue(parser.parse(stream.readSlice(1)));
    }
    assertEquals(List.of("4660 skipped 5", "0:0908"), events);
    assertTrue(parser.finish());
  }

  @Test
  void acceptsNonMinimalVarints() {
    assertTrue(parser.parse(hex("4000 4002 aabb  80000000 c000000000000001 cc")));
    assertEquals(List.of("0:aabb", "0:cc"), events);
  }

  @Test
  void skipsAGibibyteOfAnUnknownTypeWithoutBufferingIt() {
    long gibibyte = 1L << 30;
    ByteBuf header = Unpooled.buffer();
    CapsuleWriter.writeHeader(header, 0x2a, gibibyte);
    assertTrue(parser.parse(header));
    ByteBuf block = Unpooled.wrappedBuffer(new byte[1 << 20]);
    for (int i = 0; i < 1_024; i++) {
      assertFalse(parser.finish());
      assertTrue(parser.parse(block.duplicate()));
      assertEquals(0, parser.heldBytes());
    }
    assertTrue(parser.finish());
    assertTrue(parser.parse(capsule(ACCEPTED_TYPE, new byte[] {7})));
    assertEquals(List.of("42 skipped " + gibibyte, "0:07"), events);
  }

  @Test
  void skipsOversizedCapsules() {
    assertTrue(parser.parse(capsule(ACCEPTED_TYPE, new byte[MAX_VALUE_BYTES + 1])));
    assertTrue(parser.parse(capsule(ACCEPTED_TYPE, new byte[] {1})));
    assertEquals(List.of("0 skipped 4097 too long", "0:01"), events);
  }

  @Test
  void detectsATruncatedCapsule() {
    ByteBuf stream = capsule(ACCEPTED_TYPE, new byte[] {1, 2, 3});
    for (int length = 0; length <= stream.readableBytes(); length++) {
      try (CapsuleParser newParser = parser(MAX_VALUE_BYTES)) {
        assertTrue(newParser.parse(stream.slice(0, length)));
        assertEquals(length == 0 || length == stream.readableBytes(), newParser.finish());
      }
    }
  }

  @Test
  void failsPermanentlyAfterAMalformedValue() {
    isValueWellFormed = false;
    assertFalse(parser.parse(capsule(ACCEPTED_TYPE, new byte[] {1})));
    ByteBuf nextCapsule = capsule(ACCEPTED_TYPE, new byte[] {2});
    assertFalse(parser.parse(nextCapsule));
    assertEquals(0, nextCapsule.readableBytes());
    assertFalse(parser.finish());
    assertEquals(1, events.size());
  }

  @Test
  void releasesAPartialValueOnClose() {
    parser.parse(capsule(ACCEPTED_TYPE, new byte[100]).slice(0, 50));
    assertEquals(100, parser.heldBytes());
    parser.close();
    parser.close();
    assertEquals(0, parser.heldBytes());
  }

  @Property(tries = 300)
  void roundTripsWithAnyFragmentation(
      @ForAll @Size(max = 8) List<byte[]> values, @ForAll @Size(max = 8) List<Byte> chunkSizes) {
    ByteBuf stream = Unpooled.buffer();
    var expected = new ArrayList<String>();
    for (byte[] value : values) {
      CapsuleWriter.write(stream, ACCEPTED_TYPE, Unpooled.wrappedBuffer(value));
      expected.add("0:" + ByteBufUtil.hexDump(value));
    }
    events.clear();
    try (CapsuleParser newParser = parser(MAX_VALUE_BYTES)) {
      for (byte chunkBytes : chunkSizes) {
        newParser.parse(stream.readSlice(Math.min(chunkBytes & 0x7f, stream.readableBytes())));
      }
      assertTrue(newParser.parse(stream));
      assertTrue(newParser.finish());
    }
    assertEquals(expected, events);
  }

  @FuzzTest(maxDuration = "30s")
  void neverThrowsOrBuffersMoreThanTheLimit(byte[] bytes) {
    if (bytes == null) {
      return;
    }
    // The fuzzer reuses this test instance, so discard the results of earlier runs.
    events.clear();
    try (CapsuleParser newParser = parser(64)) {
      ByteBuf in = Unpooled.wrappedBuffer(bytes);
      while (in.isReadable()) {
        newParser.parse(in.readSlice(Math.min(3, in.readableBytes())));
        assertTrue(newParser.heldBytes() <= 64);
      }
      newParser.finish();
    }
  }
}
