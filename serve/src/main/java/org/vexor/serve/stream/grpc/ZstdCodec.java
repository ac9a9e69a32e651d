package org.vexor.serve.stream.grpc;

import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.util.Native;
import io.grpc.Codec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// The `zstd` message encoding. Thread-safe.
final class ZstdCodec implements Codec {
  static final String NAME = "zstd";

  /// Whether this encoding may be offered.
  static final boolean IS_AVAILABLE = load();

  /// The base-2 logarithm of the maximum decompression window: 8 MiB, the limit of RFC 9659.
  private static final int MAX_WINDOW_LOG = 23;

  /// Loads the native library, and returns whether that succeeded.
  private static boolean load() {
    try {
      Native.load();
      return true;
    } catch (LinkageError e) {
      System.getLogger(ZstdCodec.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "gRPC does not offer zstd, because its native library cannot be loaded: "
                  + e.getMessage()
                  + "; start the node with its launcher, or set java.io.tmpdir to a directory without noexec");
      return false;
    }
  }

  @Override
  public String getMessageEncoding() {
    return NAME;
  }

  /// Returns a stream that buffers the message and compresses it in one step when closed. This lets
  /// zstd size its context for the message, whereas a streaming context takes megabytes.
  @Override
  public OutputStream compress(OutputStream out) {
    return new ByteArrayOutputStream() {
      @Override
      public void close() throws IOException {
        try (out;
            var context = new ZstdCompressCtx()) {
          out.write(context.setLevel(1).compress(toByteArray()));
        }
      }
    };
  }

  @Override
  public InputStream decompress(InputStream in) throws IOException {
    return new ZstdInputStreamNoFinalizer(in).setLongMax(MAX_WINDOW_LOG);
  }
}
