package org.vexor.turbine.capture;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.IntSummaryStatistics;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Streams capture files of any size. The format and gzip or xz compression are detected from the
/// start of the content. Stateless.
public final class CaptureReader {
  /// The size of the sample that identifies a format other than pcap.
  private static final int SAMPLE_BYTES = 1 << 20;

  /// The highest mean size of the datagrams in the sample of a longer file. Almost any bytes parse
  /// as a list with u16 lengths, but with items that are far larger than shreds.
  private static final int MAX_MEAN_DATAGRAM_BYTES = 2_048;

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
    in.mark(SAMPLE_BYTES);
    byte[] sample = in.readNBytes(SAMPLE_BYTES);
    in.reset();
    Map<CaptureFormat, String> reasons = new EnumMap<>(CaptureFormat.class);
    for (CaptureFormat format : CaptureFormat.values()) {
      Optional<String> mismatch = mismatch(format, sample);
      if (mismatch.isEmpty()) {
        Optional<String> damage = readUntilDamage(() -> read(format, in, datagrams), compressed);
        damage.ifPresent(detail -> warnOfTruncation(datagrams, detail));
        return new Capture.Recognised(format, 0, compressed, 0, damage);
      }
      reasons.put(format, mismatch.get());
    }
    return new Capture.NotRecognised(reasons);
  }

  /// Returns why a file that starts with `sample` is not in this format.
  private static Optional<String> mismatch(CaptureFormat format, byte[] sample) throws IOException {
    var in = new ByteArrayInputStream(sample);
    var sizes = new IntSummaryStatistics();
    Optional<String> damage =
        readUntilDamage(() -> read(format, in, datagram -> sizes.accept(datagram.length)), false);
    boolean isWholeFile = sample.length < SAMPLE_BYTES;
    // The sample of a longer file may end inside a record.
    if (damage.isPresent() && (isWholeFile || in.available() > 0)) {
      return damage;
    }
    if (sizes.getCount() == 0) {
      return Optional.of("empty");
    }
    return isWholeFile || sizes.getAverage() <= MAX_MEAN_DATAGRAM_BYTES
        ? Optional.empty()
        : Optional.of("its items are too large for shreds");
  }

  @FunctionalInterface
  private interface Reading {
    void run() throws IOException;
  }

  /// Returns where the content is truncated or corrupt, or empty if all of it was read.
  private static Optional<String> readUntilDamage(Reading reading, boolean compressed)
      throws IOException {
    try {
      reading.run();
      return Optional.empty();
    } catch (MalformedCaptureException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      if (!compressed) {
        throw e;
      }
      return Optional.of("corrupt compressed data: " + e.getMessage());
    }
  }

  private static void warnOfTruncation(DatagramSink datagrams, String detail) {
    datagrams.warning("truncated; using the complete records: " + detail);
  }

  @FunctionalInterface
  private interface FrameReader {
    void read(InputStream in, UdpFrames frames) throws IOException;
  }

  private static Capture readFrames(
      FrameReader reader, InputStream in, DatagramSink datagrams, boolean compressed)
      throws IOException {
    UdpFrames frames = new UdpFrames(datagrams);
    Optional<String> truncationMessage = readUntilDamage(() -> reader.read(in, frames), compressed);
    if (truncationMessage.isPresent() && frames.total() == 0) {
      return unrecognised("the pcap has no complete record: " + truncationMessage.get());
    }
    frames.reportSkipped(datagrams);
    truncationMessage.ifPresent(detail -> warnOfTruncation(datagrams, detail));
    return new Capture.Recognised(
        CaptureFormat.PCAP, frames.skipped(), compressed, frames.truncated(), truncationMessage);
  }

  private static void read(CaptureFormat format, InputStream in, DatagramSink datagrams)
      throws IOException {
    switch (format) {
      case PCAP -> throw new MalformedCaptureException("no pcap magic");
      case AR -> ArReader.read(in, datagrams);
      case JSON -> JsonBytesReader.read(in, datagrams);
      case U64_LIST -> ListReader.read(in, 8, datagrams);
      case U32_LIST -> ListReader.read(in, 4, datagrams);
      case U16_LIST -> ListReader.read(in, 2, datagrams);
      case SHRED -> readSingleShred(in.readNBytes(ChunkReader.MAX_DATAGRAM_BYTES), datagrams);
    }
  }

  private static void readSingleShred(byte[] content, DatagramSink datagrams) throws IOException {
    ShredView view = new ShredView();
    ShredRefusal refusal = view.parse(content, 0, content.length);
    if (refusal != ShredRefusal.NONE) {
      throw new MalformedCaptureException("rejected as " + refusal);
    }
    int trailingBytes = content.length - view.length();
    if (trailingBytes != 0 && trailingBytes != REPAIR_NONCE_BYTES) {
      throw new MalformedCaptureException("trailing bytes after the shred");
    }
    datagrams.datagram(content);
  }

  private static Capture unrecognised(String reason) {
    Map<CaptureFormat, String> reasons = new EnumMap<>(CaptureFormat.class);
    for (CaptureFormat format : CaptureFormat.values()) {
      reasons.put(format, reason);
    }
    return new Capture.NotRecognised(reasons);
  }
}
