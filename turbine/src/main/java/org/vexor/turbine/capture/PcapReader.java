package org.vexor.turbine.capture;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;

/// Reads classic pcap files (`pcap-savefile(5)`): a 24-byte file header, then a 16-byte header
/// before each frame.
final class PcapReader {
  private static final int MAGIC_MICROSECONDS = 0xa1b2c3d4;
  private static final int MAGIC_NANOSECONDS = 0xa1b23c4d;
  private static final int FILE_HEADER_BYTES = 24;
  private static final int RECORD_HEADER_BYTES = 16;
  private static final int LINK_TYPE_OFFSET = 20;

  private PcapReader() {}

  /// Returns whether a file's first four bytes, read as little-endian, are a pcap magic number.
  static boolean recognises(int magic) {
    return isMagic(magic) || isMagic(Integer.reverseBytes(magic));
  }

  private static boolean isMagic(int magic) {
    return magic == MAGIC_MICROSECONDS || magic == MAGIC_NANOSECONDS;
  }

  /// Reads all records.
  ///
  /// @throws MalformedCaptureException at a truncated or corrupt record
  static void read(InputStream in, UdpFrames frames) throws IOException {
    ChunkReader chunks = new ChunkReader(in);
    ByteBuffer header = chunks.next(FILE_HEADER_BYTES, "the file header");
    ByteOrder order =
        isMagic(header.order(ByteOrder.LITTLE_ENDIAN).getInt(0))
            ? ByteOrder.LITTLE_ENDIAN
            : ByteOrder.BIG_ENDIAN;
    boolean isInNanoseconds = header.order(order).getInt(0) == MAGIC_NANOSECONDS;
    int linkType = header.order(order).getInt(LINK_TYPE_OFFSET) & 0xffff;
    while (!chunks.atEnd()) {
      ByteBuffer record = chunks.next(RECORD_HEADER_BYTES, "a record header").order(order);
      long fraction = record.getInt(4) & 0xffffffffL;
      frames.setCaptureTime(
          TimeUnit.SECONDS.toNanos(record.getInt(0) & 0xffffffffL)
              + (isInNanoseconds ? fraction : TimeUnit.MICROSECONDS.toNanos(fraction)));
      int capturedLength = record.getInt(8);
      long originalLength = record.getInt(12) & 0xffffffffL;
      frames.accept(linkType, chunks.next(capturedLength, "a frame"), originalLength);
    }
  }
}
