package org.vexor.turbine.capture;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/// Reads pcapng files (draft-ietf-opsawg-pcapng), which consist of blocks with a type, a length, a
/// body and the length again. Each section has its own byte order and interfaces.
final class PcapngReader {
  private static final int SECTION_HEADER_BLOCK = 0x0a0d0d0a;
  private static final int BYTE_ORDER_MAGIC = 0x1a2b3c4d;
  private static final int INTERFACE_BLOCK = 1;
  private static final int OBSOLETE_PACKET_BLOCK = 2;
  private static final int SIMPLE_PACKET_BLOCK = 3;
  private static final int ENHANCED_PACKET_BLOCK = 6;

  /// The size of the fields that every block has: the type and the two length fields.
  private static final int BLOCK_OVERHEAD_BYTES = 12;

  /// The size of the fields that precede the frame in a packet block: the interface ID, the
  /// timestamp, and the captured and original lengths.
  private static final int PACKET_HEADER_BYTES = 20;

  /// The code of the `if_tsresol` option, which gives an interface's timestamp resolution.
  private static final int RESOLUTION_OPTION = 9;

  private static final double NS_PER_SECOND = 1e9;

  /// The content of an Interface Description Block.
  ///
  /// @param tickNs the unit of the interface's timestamps, in nanoseconds
  private record Interface(int linkType, int snapLength, double tickNs) {
    static Interface read(ByteBuffer body, int bodyBytes) {
      // Options start at byte 8. Each has a 4-byte header and a value padded to 4 bytes.
      int optionOffset = 8;
      while (optionOffset + 4 < bodyBytes && body.getShort(optionOffset) != RESOLUTION_OPTION) {
        optionOffset += 4 + (((body.getShort(optionOffset + 2) & 0xffff) + 3) & ~3);
      }
      // The unit is 10^-n seconds, or 2^-n if the top bit is set. The default is microseconds.
      int resolution = optionOffset + 4 < bodyBytes ? body.get(optionOffset + 4) : 6;
      double ticksPerSecond = Math.pow(resolution < 0 ? 2 : 10, resolution & 0x7f);
      return new Interface(
          body.getShort(0) & 0xffff, body.getInt(4), NS_PER_SECOND / ticksPerSecond);
    }
  }

  private final ChunkReader chunks;
  private final UdpFrames frames;
  private final List<Interface> interfaces = new ArrayList<>();
  private ByteOrder order = ByteOrder.LITTLE_ENDIAN;

  private PcapngReader(InputStream in, UdpFrames frames) {
    chunks = new ChunkReader(in);
    this.frames = frames;
  }

  /// Returns whether a file's first four bytes are the section block type, which is the same in
  /// both byte orders.
  static boolean recognises(int magic) {
    return magic == SECTION_HEADER_BLOCK;
  }

  /// Reads all blocks.
  ///
  /// @throws MalformedCaptureException at a truncated or corrupt block
  static void read(InputStream in, UdpFrames frames) throws IOException {
    PcapngReader reader = new PcapngReader(in, frames);
    while (!reader.chunks.atEnd()) {
      reader.readBlock();
    }
  }

  private void readBlock() throws IOException {
    ByteBuffer head = chunks.next(8, "a block header");
    int type = head.order(order).getInt(0);
    int headBytes = 8;
    int length;
    if (type == SECTION_HEADER_BLOCK) {
      int rawLength = head.order(ByteOrder.LITTLE_ENDIAN).getInt(4);
      int magic = chunks.next(4, "a section header").order(ByteOrder.LITTLE_ENDIAN).getInt(0);
      order = magic == BYTE_ORDER_MAGIC ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN;
      length = magic == BYTE_ORDER_MAGIC ? rawLength : Integer.reverseBytes(rawLength);
      headBytes += 4;
      interfaces.clear();
    } else {
      length = head.getInt(4);
    }
    if (length < headBytes + 4 || length % 4 != 0) {
      throw new MalformedCaptureException(
          "invalid pcapng block at byte " + (chunks.position() - headBytes));
    }
    ByteBuffer body = chunks.next(length - headBytes, "a block").order(order);
    int bodyBytes = length - BLOCK_OVERHEAD_BYTES;
    switch (type) {
      case INTERFACE_BLOCK -> {
        if (bodyBytes >= 8) {
          interfaces.add(Interface.read(body, bodyBytes));
        }
      }
      case ENHANCED_PACKET_BLOCK -> readPacket(body, bodyBytes, bodyBytes < 4 ? 0 : body.getInt(0));
      case OBSOLETE_PACKET_BLOCK ->
          readPacket(body, bodyBytes, bodyBytes < 4 ? 0 : body.getShort(0) & 0xffff);
      case SIMPLE_PACKET_BLOCK -> readSimplePacket(body, bodyBytes);
      default -> {} // other blocks, such as statistics, hold no frames
    }
  }

  private void readPacket(ByteBuffer body, int bodyBytes, int interfaceId) {
    if (bodyBytes < PACKET_HEADER_BYTES) {
      frames.skipMalformed();
      return;
    }
    if (interfaceId >= 0 && interfaceId < interfaces.size()) {
      long ticks = ((long) body.getInt(4) << Integer.SIZE) | (body.getInt(8) & 0xffffffffL);
      double tickNs = interfaces.get(interfaceId).tickNs();
      frames.setCaptureTime(
          tickNs >= 1 ? ticks * Math.round(tickNs) : (long) ((double) ticks * tickNs));
    }
    int capturedLength = body.getInt(12);
    long originalLength = body.getInt(16) & 0xffffffffL;
    emit(interfaceId, body, PACKET_HEADER_BYTES, bodyBytes, capturedLength, originalLength);
  }

  private void readSimplePacket(ByteBuffer body, int bodyBytes) {
    if (bodyBytes < 4 || interfaces.isEmpty()) {
      frames.skipMalformed();
      return;
    }
    long originalLength = body.getInt(0) & 0xffffffffL;
    long snapLength = interfaces.getFirst().snapLength() & 0xffffffffL;
    long capturedLength =
        Math.min(
            bodyBytes - 4L,
            snapLength == 0 ? originalLength : Math.min(originalLength, snapLength));
    emit(0, body, 4, bodyBytes, (int) capturedLength, originalLength);
  }

  private void emit(
      int interfaceId,
      ByteBuffer body,
      int offset,
      int bodyBytes,
      int capturedLength,
      long originalLength) {
    if (interfaceId >= 0
        && interfaceId < interfaces.size()
        && capturedLength >= 0
        && capturedLength <= bodyBytes - offset) {
      ByteBuffer frame = body.slice(offset, capturedLength).order(ByteOrder.BIG_ENDIAN);
      frames.accept(interfaces.get(interfaceId).linkType(), frame, originalLength);
    } else {
      frames.skipMalformed();
    }
  }
}
