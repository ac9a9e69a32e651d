package org.vexor.turbine.capture;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.zip.GZIPInputStream;
import org.tukaani.xz.XZInputStream;

/// A compression format, identified by its magic number.
enum Compression {
  NONE(""),
  GZIP("\u001f\u008b"),
  XZ("\u00fd7zXZ\0"),
  /// Recognized, but not supported.
  ZSTD("(\u00b5/\u00fd");

  private static final int MAX_MAGIC_BYTES = 6;

  /// The memory limit of the xz decoder, 128 MiB. Files made with the highest xz preset need 65
  /// MiB.
  private static final int XZ_MEMORY_KIB = 128 << 10;

  /// The first bytes of a file in this format, as an ISO 8859-1 string.
  private final String magic;

  Compression(String magic) {
    this.magic = magic;
  }

  /// Detects the compression of a stream without consuming it.
  static Compression of(BufferedInputStream in) throws IOException {
    in.mark(MAX_MAGIC_BYTES);
    byte[] start = in.readNBytes(MAX_MAGIC_BYTES);
    in.reset();
    String text = new String(start, StandardCharsets.ISO_8859_1);
    for (Compression compression : values()) {
      if (compression != NONE && text.startsWith(compression.magic)) {
        return compression;
      }
    }
    return NONE;
  }

  /// Returns the decompressed stream.
  BufferedInputStream decompress(BufferedInputStream in) throws IOException {
    InputStream decompressed =
        switch (this) {
          case NONE -> in;
          case GZIP -> new GZIPInputStream(in);
          case XZ -> new XZInputStream(in, XZ_MEMORY_KIB);
          case ZSTD ->
              throw new IOException(
                  "zstd compression is not supported; decompress it with: zstd -d FILE");
        };
    return this == NONE ? in : new BufferedInputStream(decompressed);
  }
}
