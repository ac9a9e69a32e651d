package org.vexor.turbine.capture;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Reads capture files, detecting the format and gzip or xz compression from the content. A pcap or
/// pcapng file is streamed; the other formats must fit in memory. Stateless.
public final class CaptureReader {
  /// The limit on the decompressed size of a file that must be read into memory. An uncompressed
  /// file may be larger if the heap allows. A mainnet block as JSON takes a tenth of this limit.
  private static final int MAX_IN_MEMORY_BYTES = 256 << 20;

  /// The size of the nonce that follows the shred in a repair response.
  private static final int REPAIR_NONCE_BYTES = 4;

  private CaptureReader() {}

  /// Streams the datagrams of a file to a sink. Malformed content is reported in the result.
  ///
  /// @param datagrams receives each datagram
  /// @throws IOException if the file cannot be read
  public static Capture read(Path file, DatagramSink datagrams) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return read(in, datagrams);
    }
  }

  static Capture read(InputStream file, DatagramSink datagrams) throws IOException {
    BufferedInputStream in = new BufferedInputStream(file);
    Compression compression = Compression.of(in);
    if (compression == Compression.NONE) {
      return readDecompressed(in, datagrams, false);
    }
    if (compression == Compression.ZSTD) {
      return unrecognised("zstd compression is not supported; decompress it with: zstd -d FILE");
    }
    try {
      return readDecompressed(compression.decompress(in), datagrams, true);
    } catch (IOException e) {
      String name = compression.name().toLowerCase(Locale.ROOT);
      return unrecognised("corrupt " + name + " data: " + e.getMessage());
    }
  }

  private static Capture readDecompressed(
      BufferedInputStream in, DatagramSink datagrams, boolean compressed) throws IOException {
    in.mark(Integer.BYTES);
    byte[] start = in.readNBytes(Integer.BYTES);
    in.reset();
    if (start.length == Integer.BYTES) {
      int magic = ByteBuffer.wrap(start).order(ByteOrder.LITTLE_ENDIAN).getInt();
      if (PcapReader.recognises(magic)) {
        return readFrames(PcapReader::read, in, datagrams, compressed);
      }
      if (PcapngReader.recognises(magic)) {
        return readFrames(PcapngReader::read, in, datagrams, compressed);
      }
    }
    int maxBytes = compressed ? MAX_IN_MEMORY_BYTES : maxUncompressedBytes();
    byte[] content = in.readNBytes(maxBytes + 1);
    return content.length > maxBytes
        ? unrecognised("only pcap files may exceed %d MiB".formatted(maxBytes >> 20))
        : recognise(content, compressed, datagrams);
  }

  private static int maxUncompressedBytes() {
    long quarterOfHeap = Runtime.getRuntime().maxMemory() / 4;
    return (int) Math.clamp(quarterOfHeap, MAX_IN_MEMORY_BYTES, Integer.MAX_VALUE - 16L);
  }

  @FunctionalInterface
  private interface FrameReader {
    void read(InputStream in, UdpFrames frames) throws IOException;
  }

  private static Capture readFrames(
      FrameReader reader, InputStream in, DatagramSink datagrams, boolean compressed)
      throws IOException {
    UdpFrames frames = new UdpFrames(datagrams);
    Optional<String> truncationMessage = Optional.empty();
    try {
      reader.read(in, frames);
    } catch (ShortFileException e) {
      truncationMessage = Optional.of(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      if (!compressed) {
        throw e;
      }
      truncationMessage = Optional.of("corrupt compressed data: " + e.getMessage());
    }
    if (truncationMessage.isPresent() && frames.total() == 0) {
      return unrecognised("the pcap has no complete record: " + truncationMessage.get());
    }
    frames.reportSkipped(datagrams);
    truncationMessage.ifPresent(
        detail -> datagrams.warning("truncated; using the complete records: " + detail));
    return new Capture.Recognised(
        CaptureFormat.PCAP, frames.skipped(), compressed, frames.truncated(), truncationMessage);
  }

  private static Capture recognise(byte[] content, boolean compressed, DatagramSink datagrams) {
    Map<CaptureFormat, String> reasons = new EnumMap<>(CaptureFormat.class);
    for (CaptureFormat format : CaptureFormat.values()) {
      switch (read(format, content)) {
        case ParseResult.Parsed(var read) -> {
          read.forEach(datagrams::datagram);
          return new Capture.Recognised(format, 0, compressed, 0, Optional.empty());
        }
        case ParseResult.Mismatch(var reason) -> reasons.put(format, reason);
      }
    }
    return new Capture.NotRecognised(reasons);
  }

  private static ParseResult read(CaptureFormat format, byte[] content) {
    return switch (format) {
      case PCAP -> new ParseResult.Mismatch("no pcap magic");
      case AR -> ArReader.read(content);
      case JSON -> JsonBytesReader.read(content);
      case U64_LIST -> ListReader.read(content, 8);
      case U32_LIST -> ListReader.read(content, 4);
      case U16_LIST -> ListReader.read(content, 2);
      case SHRED -> readSingleShred(content);
    };
  }

  private static ParseResult readSingleShred(byte[] content) {
    ShredView view = new ShredView();
    ShredRefusal refusal = view.parse(content, 0, content.length);
    if (refusal != ShredRefusal.NONE) {
      return new ParseResult.Mismatch("rejected as " + refusal);
    }
    int trailingBytes = content.length - view.length();
    return trailingBytes == 0 || trailingBytes == REPAIR_NONCE_BYTES
        ? new ParseResult.Parsed(List.of(content))
        : new ParseResult.Mismatch(trailingBytes + " trailing bytes after the shred");
  }

  private static Capture unrecognised(String reason) {
    Map<CaptureFormat, String> reasons = new EnumMap<>(CaptureFormat.class);
    for (CaptureFormat format : CaptureFormat.values()) {
      reasons.put(format, reason);
    }
    return new Capture.NotRecognised(reasons);
  }
}
