package org.vexor.serve.stream.grpc;

import com.github.luben.zstd.ZstdCompressCtx;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.CRC32;
import java.util.zip.Deflater;

/// Compresses gRPC messages, reusing one compression context. The latest result is cached in the
/// message's shared body, so that a message is not compressed again for the next subscriber if that
/// subscriber has the same filter names (the message's head). Confined to the compression thread.
abstract sealed class MessageCompressor implements AutoCloseable {
  /// A cached result: `bytes` is what `compressor` produced from a body preceded by `head`.
  @SuppressWarnings("ArrayRecordComponent") // the arrays are never modified or compared
  record Result(MessageCompressor compressor, byte[] head, byte[] bytes) {}

  final byte[] compress(Encoded message) {
    Result cached = message.body().compressed;
    if (cached == null
        || !cached.compressor().equals(this)
        || !Arrays.equals(cached.head(), message.head())) {
      cached = new Result(this, message.head(), compress(message.toByteArray()));
      message.body().compressed = cached;
    }
    return cached.bytes();
  }

  abstract byte[] compress(byte[] bytes);

  @Override
  public abstract void close();

  /// Writes the gzip format (RFC 1952) with one reused `Deflater`, because `GZIPOutputStream` would
  /// allocate 256 KiB of native memory for each message.
  static final class Gzip extends MessageCompressor {
    private static final byte[] HEADER = {
      0x1f, (byte) 0x8b, Deflater.DEFLATED, 0, 0, 0, 0, 0, 0, -1
    };
    private static final int TRAILER_BYTES = 8;

    private final Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
    private final byte[] buffer = new byte[16 << 10];

    @Override
    byte[] compress(byte[] bytes) {
      var out = new ByteArrayOutputStream(HEADER.length + bytes.length + TRAILER_BYTES);
      out.writeBytes(HEADER);
      deflater.reset();
      deflater.setInput(bytes);
      deflater.finish();
      while (!deflater.finished()) {
        out.write(buffer, 0, deflater.deflate(buffer));
      }
      var crc = new CRC32();
      crc.update(bytes);
      out.writeBytes(
          ByteBuffer.allocate(TRAILER_BYTES)
              .order(ByteOrder.LITTLE_ENDIAN)
              .putInt((int) crc.getValue())
              .putInt(bytes.length)
              .array());
      return out.toByteArray();
    }

    @Override
    public void close() {
      deflater.end();
    }
  }

  static final class Zstd extends MessageCompressor {
    private final ZstdCompressCtx context = new ZstdCompressCtx().setLevel(1);

    @Override
    byte[] compress(byte[] bytes) {
      return context.compress(bytes);
    }

    @Override
    public void close() {
      context.close();
    }
  }
}
