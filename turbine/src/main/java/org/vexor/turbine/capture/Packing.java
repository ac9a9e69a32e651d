package org.vexor.turbine.capture;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.zip.GZIPInputStream;
import org.tukaani.xz.XZInputStream;

/// How a file is compressed, known by its first bytes.
enum Packing {
  NONE(""),
  GZIP("\u001f\u008b"),
  XZ("\u00fd7zXZ\0"),
  /// No library here unpacks it.
  ZSTD("(\u00b5/\u00fd");

  private static final int MAX_MAGIC_BYTES = 6;

  /// Most memory for the window of xz, in KiB; its strongest preset takes 65 MiB.
  private static final int XZ_MEMORY_KIB = 128 << 10;

  /// A character for each byte.
  private final String magic;

  Packing(String magic) {
    this.magic = magic;
  }

  /// The packing of a stream, which stays where it is.
  static Packing of(BufferedInputStream in) throws IOException {
    in.mark(MAX_MAGIC_BYTES);
    byte[] start = in.readNBytes(MAX_MAGIC_BYTES);
    in.reset();
    String text = new String(start, StandardCharsets.ISO_8859_1);
    for (Packing packing : values()) {
      if (packing != NONE && text.startsWith(packing.magic)) {
        return packing;
      }
    }
    return NONE;
  }

  /// The content of a packed stream.
  BufferedInputStream unpack(BufferedInputStream in) throws IOException {
    InputStream unpacked =
        switch (this) {
          case NONE -> in;
          case GZIP -> new GZIPInputStream(in);
          case XZ -> new XZInputStream(in, XZ_MEMORY_KIB);
          case ZSTD ->
              throw new IOException(
                  "zstd compression is not supported; decompress it with: zstd -d FILE");
        };
    return this == NONE ? in : new BufferedInputStream(unpacked);
  }
}
