package org.vexor.packet.xdp.header;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.HexFormat;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.packet.Endpoint;

/// Tests [HeaderWriter] and [FrameParser] with round trips, a known packet and corrupted frames.
final class FrameTest {
  private static final long SRC_MAC = 0x0a1b_2c3d_4e5fL;
  private static final long DST_MAC = 0xf0e1_d2c3_b4a5L;
  private static final int PAYLOAD_OFFSET = HeaderWriter.HEADROOM_BYTES;

  private final SplittableRandom random = new SplittableRandom(3);
  private final MemorySegment memory = Arena.ofAuto().allocate(2048, 64);

  /// Returns a test endpoint whose address ends in `hostNumber`.
  private static Endpoint endpoint(boolean ipv4, int hostNumber, int port) {
    return Endpoint.parse(
        (ipv4 ? "10.1.2." + hostNumber : "[fd00::1:" + hostNumber + "]") + ":" + port);
  }

  /// Writes a frame with a random payload, and returns its offset.
  ///
  /// @param writerSuppliesSource whether the writer supplies the source address, rather than the
  ///   header template. Whichever of the two does not supply it gets a different address, which
  ///   must not appear in the frame
  private int write(Endpoint from, Endpoint to, boolean writerSuppliesSource, int length) {
    for (int i = 0; i < length; i++) {
      memory.set(ValueLayout.JAVA_BYTE, PAYLOAD_OFFSET + i, (byte) random.nextInt());
    }
    var header = new FrameHeader();
    Endpoint decoySource = endpoint(from.isIpv4(), 99, 0);
    Endpoint templateSource = writerSuppliesSource ? decoySource : from;
    header.set(DST_MAC, SRC_MAC, to.high(), to.low(), templateSource.high(), templateSource.low());
    Endpoint writerSource = writerSuppliesSource ? from : endpoint(from.isIpv4(), 98, from.port());
    var writer =
        new HeaderWriter(
            writerSuppliesSource, writerSource.high(), writerSource.low(), writerSource.port());
    writer.write(memory, PAYLOAD_OFFSET, length, header, to.port());
    return PAYLOAD_OFFSET - HeaderWriter.frameBytes(from.isIpv4());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void roundTripsWithValidChecksums(boolean ipv4) {
    var parser = new FrameParser(true);
    for (int round = 0; round < 4000; round++) {
      int length = random.nextInt(1900);
      Endpoint from = endpoint(ipv4, random.nextInt(90), 1 + random.nextInt(65535));
      Endpoint to = endpoint(ipv4, 100 + random.nextInt(90), 1 + random.nextInt(65535));
      int frameOffset = write(from, to, random.nextBoolean(), length);
      int frameBytes = PAYLOAD_OFFSET - frameOffset + length;
      assertTrue(parser.parse(memory, frameOffset, frameBytes));
      assertEquals(PAYLOAD_OFFSET, parser.payloadOffset());
      assertEquals(length, parser.payloadBytes());
      assertEquals(
          from, new Endpoint(parser.sourceHigh(), parser.sourceLow(), parser.sourcePort()));
      assertEquals(to, new Endpoint(parser.targetHigh(), parser.targetLow(), parser.targetPort()));
      // Trailing bytes are allowed, because Ethernet pads short frames.
      assertTrue(parser.parse(memory, frameOffset, frameBytes + 6));
      assertFalse(parser.parse(memory, frameOffset, frameBytes - 1));
      assertBitFlipIsDetected(
          frameOffset + 14 + random.nextInt(frameBytes - 14), parser, frameOffset, frameBytes);
    }
  }

  /// Flips a random bit of the byte at `flippedOffset`, checks that the parser rejects the frame,
  /// and restores the byte. The check is skipped for the IPv6 header fields that no checksum
  /// covers, which are all except the next header (frame byte 20) and the addresses (from byte 22).
  private void assertBitFlipIsDetected(
      int flippedOffset, FrameParser parser, int frameOffset, int frameBytes) {
    byte originalByte = memory.get(ValueLayout.JAVA_BYTE, flippedOffset);
    memory.set(
        ValueLayout.JAVA_BYTE, flippedOffset, (byte) (originalByte ^ (1 << random.nextInt(8))));
    boolean ipv6 = memory.get(ValueLayout.JAVA_BYTE, frameOffset + 12) == (byte) 0x86;
    boolean covered =
        !ipv6 || flippedOffset >= frameOffset + 22 || flippedOffset == frameOffset + 20;
    if (covered) {
      assertFalse(
          parser.parse(memory, frameOffset, frameBytes),
          () -> "flipped byte " + (flippedOffset - frameOffset));
    }
    memory.set(ValueLayout.JAVA_BYTE, flippedOffset, originalByte);
  }

  /// The expected headers were computed by hand from RFC 791 and 768, except for the UDP checksum,
  /// which [#referenceChecksum] computes.
  @Test
  void matchesKnownPacket() {
    byte[] payload = {'v', 'e', 'x', 'o', 'r'};
    MemorySegment.copy(payload, 0, memory, ValueLayout.JAVA_BYTE, PAYLOAD_OFFSET, payload.length);
    var header = new FrameHeader();
    Endpoint to = Endpoint.parse("10.0.0.2:22136");
    Endpoint from = Endpoint.parse("10.0.0.1:4660");
    header.set(DST_MAC, SRC_MAC, to.high(), to.low(), from.high(), from.low());
    var writer = new HeaderWriter(false, 0, 0, from.port());
    writer.setUnfragmented(true);
    writer.write(memory, PAYLOAD_OFFSET, 5, header, to.port());
    byte[] frame = memory.asSlice(PAYLOAD_OFFSET - 42, 47).toArray(ValueLayout.JAVA_BYTE);
    String expected =
        "f0e1d2c3b4a5"
            + "0a1b2c3d4e5f"
            + "0800"
            + "4500002100004000401126ca"
            + "0a000001"
            + "0a000002"
            + "12345678000d"
            + "%04x".formatted(referenceChecksum(frame))
            + "7665786f72";
    assertEquals(expected, HexFormat.of().formatHex(frame));
  }

  /// Computes the UDP checksum of an IPv4 frame (RFC 768, 1071) independently of the code under
  /// test. The IP addresses start at byte 26, the UDP header at byte 34, and its checksum at byte
  /// 40.
  private static int referenceChecksum(byte[] frame) {
    long sum = 17L + (frame.length - 34);
    for (int i = 26; i < frame.length; i += 2) {
      int word = (frame[i] & 0xff) << 8 | (i + 1 < frame.length ? frame[i + 1] & 0xff : 0);
      sum += i == 40 ? 0 : word;
    }
    while (sum > 0xffff) {
      sum = (sum & 0xffff) + (sum >>> 16);
    }
    return (int) (sum ^ 0xffff);
  }

  @Test
  void skipsVlanTag() {
    int frameOffset = write(endpoint(true, 1, 5), endpoint(true, 2, 6), true, 40);
    // Move the MAC addresses four bytes earlier, and put an 802.1Q tag for VLAN 5 in the gap.
    MemorySegment.copy(memory, frameOffset, memory, frameOffset - 4, 12);
    memory.set(Wire.INT, frameOffset + 8, 0x8100_0005);
    var parser = new FrameParser(true);
    assertTrue(parser.parse(memory, frameOffset - 4, 42 + 4 + 40));
    assertEquals(40, parser.payloadBytes());
    assertEquals(6, parser.targetPort());
  }

  /// Most changed headers get a new checksum, which would otherwise hide the other checks.
  @Test
  void theShortcutForCommonHeadersAgreesWithTheParser() {
    var parser = new FrameParser(false);
    int acceptedCount = 0;
    for (int round = 0; round < 300_000; round++) {
      int payloadBytes = random.nextInt(24);
      Endpoint from = new Endpoint(0, 0xffffL << 32 | random.nextLong(1L << 32), round & 0xffff);
      int at = write(from, endpoint(true, random.nextInt(256), 65535), true, payloadBytes);
      int changes = random.nextInt(3);
      for (int i = 0; i < changes; i++) {
        int offset = at + random.nextInt(12, CommonHeaders.BYTES);
        int flips = random.nextBoolean() ? 1 << random.nextInt(8) : random.nextInt();
        memory.set(
            ValueLayout.JAVA_BYTE,
            offset,
            (byte) (memory.get(ValueLayout.JAVA_BYTE, offset) ^ flips));
      }
      if (random.nextInt(8) == 0) {
        int udpBytes = random.nextInt(40);
        memory.set(Wire.SHORT, at + 16, (short) (Wire.IPV4_BYTES + udpBytes));
        memory.set(Wire.SHORT, at + 38, (short) udpBytes);
        changes++;
      }
      if (random.nextInt(8) > 0) {
        memory.set(Wire.SHORT, at + 24, (short) 0);
        int sum = InternetChecksum.fold(InternetChecksum.of(memory, at + 14, Wire.IPV4_BYTES));
        memory.set(Wire.SHORT, at + 24, (short) ~sum);
      }
      int frameBytes = CommonHeaders.BYTES + payloadBytes;
      int length = random.nextInt(4) == 0 ? random.nextInt(frameBytes + 8) : frameBytes;
      MemorySegment frame = memory.asSlice(at, length);
      long addresses = CommonHeaders.addresses(memory, at);
      long udp = CommonHeaders.udpHeader(memory, at, length, addresses);
      assertTrue(udp != CommonHeaders.UNCOMMON || changes > 0 || length < frameBytes);
      if (udp != CommonHeaders.UNCOMMON) {
        acceptedCount++;
        assertTrue(parser.parse(frame, 0, length));
        assertEquals(CommonHeaders.BYTES, parser.payloadOffset());
        assertEquals(parser.payloadBytes(), CommonHeaders.payloadBytes(udp));
        assertEquals(frame.get(Wire.SHORT, 40) != 0, CommonHeaders.hasUdpChecksum(udp));
        assertEquals(
            new Endpoint(parser.sourceHigh(), parser.sourceLow(), parser.sourcePort()),
            new Endpoint(0, CommonHeaders.sourceLow(addresses), CommonHeaders.sourcePort(udp)));
        assertEquals(
            new Endpoint(parser.targetHigh(), parser.targetLow(), parser.targetPort()),
            new Endpoint(0, CommonHeaders.targetLow(addresses), CommonHeaders.targetPort(udp)));
      }
    }
    assertTrue(acceptedCount > 50_000 && acceptedCount < 250_000, "accepted: " + acceptedCount);
  }

  /// Each frame is parsed as an exact slice, so any read outside it throws.
  @Test
  void neverReadsOutsideFrame() {
    var parser = new FrameParser(true);
    int acceptedCount = 0;
    for (int round = 0; round < 50_000; round++) {
      boolean ipv4 = random.nextBoolean();
      int payloadBytes = random.nextInt(64);
      int frameOffset = write(endpoint(ipv4, 1, 5), endpoint(ipv4, 2, 6), true, payloadBytes);
      int frameBytes = PAYLOAD_OFFSET - frameOffset + payloadBytes;
      for (int remainingChanges = random.nextInt(4); remainingChanges > 0; remainingChanges--) {
        memory.set(
            ValueLayout.JAVA_BYTE,
            frameOffset + random.nextInt(frameBytes),
            (byte) random.nextInt());
      }
      int sliceLength = random.nextInt(3) == 0 ? random.nextInt(frameBytes + 1) : frameBytes;
      boolean accepted = parser.parse(memory.asSlice(frameOffset, sliceLength), 0, sliceLength);
      if (accepted) {
        acceptedCount++;
        assertTrue(parser.payloadOffset() + parser.payloadBytes() <= sliceLength);
      }
    }
    assertTrue(
        acceptedCount > 5_000 && acceptedCount < 45_000,
        "some frames must be accepted and some rejected; accepted: " + acceptedCount);
  }
}
