package org.vexor.serve.stream.grpc;

import io.grpc.ServerCall;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.lang.System.Logger.Level;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Sends several messages of a gRPC call in one transport buffer.
///
/// `ServerCall.sendMessage` allocates, queues and flushes a buffer for each message, which costs
/// more than producing a transaction update. It also compresses a message separately for each call.
/// This class therefore frames the messages itself, and passes them to the call's stream through
/// reflective access to grpc-java internals. If those internals are not found, it logs a warning
/// and falls back to `sendMessage`.
final class BatchWriter {
  private static final System.Logger LOG = System.getLogger(BatchWriter.class.getName());

  /// The size of the gRPC message prefix: a one-byte compression flag and a four-byte length.
  private static final int PREFIX_BYTES = 5;

  /// The size above which a batch is not copied. Otherwise a whole block would take its size in
  /// direct memory once for each call.
  static final int MAX_COPIED_BYTES = 128 << 10;

  /// The size above which a message is not compressed, because that copies it up to three times.
  private static final int MAX_COMPRESSED_BYTES = 8 << 20;

  /// Reflective handles to grpc-java's `ServerCallImpl` class and its `stream` field, the
  /// constructor of `NettyWritableBuffer`, and `AbstractServerStream.deliverFrame`.
  private record Internals(
      Class<?> callType, VarHandle stream, MethodHandle newFrame, MethodHandle deliverFrame) {}

  private static final @Nullable Internals INTERNALS = findInternals();

  private BatchWriter() {}

  private static @Nullable Internals findInternals() {
    try {
      MethodHandles.Lookup lookup = MethodHandles.lookup();
      Class<?> call = Class.forName("io.grpc.internal.ServerCallImpl");
      Class<?> frame = Class.forName("io.grpc.netty.NettyWritableBuffer");
      return new Internals(
          call,
          MethodHandles.privateLookupIn(call, lookup)
              .findVarHandle(call, "stream", Class.forName("io.grpc.internal.ServerStream")),
          MethodHandles.privateLookupIn(frame, lookup)
              .findConstructor(frame, MethodType.methodType(void.class, ByteBuf.class))
              .asType(MethodType.methodType(Object.class, ByteBuf.class)),
          lookup
              .findVirtual(
                  Class.forName("io.grpc.internal.AbstractServerStream"),
                  "deliverFrame",
                  deliverType(Class.forName("io.grpc.internal.WritableBuffer")))
              .asType(deliverType(Object.class).insertParameterTypes(0, Object.class)));
    } catch (ReflectiveOperationException e) {
      LOG.log(Level.WARNING, "this grpc-java version makes streams slower: " + e);
      return null;
    }
  }

  /// The type of `AbstractServerStream.deliverFrame(frame, endOfStream, flush, numMessages)`.
  private static MethodType deliverType(Class<?> frame) {
    return MethodType.methodType(void.class, frame, boolean.class, boolean.class, int.class);
  }

  /// Whether the grpc-java internals were found, so that messages can be batched.
  static boolean isAvailable() {
    return INTERNALS != null;
  }

  /// Sends messages on a call. As with `sendMessage`, only one thread at a time may send on the
  /// same call.
  ///
  /// @param compressor the compressor for the call's encoding; empty to send uncompressed messages
  static void send(
      ServerCall<?, Encoded> call, List<Encoded> messages, Optional<MessageCompressor> compressor) {
    if (INTERNALS == null || !INTERNALS.callType().isInstance(call)) {
      call.setMessageCompression(compressor.isPresent());
      messages.forEach(call::sendMessage);
      return;
    }
    try {
      Object frame = (Object) INTERNALS.newFrame().invokeExact(frameMessages(messages, compressor));
      Object stream = INTERNALS.stream().get(call);
      INTERNALS.deliverFrame().invokeExact(stream, frame, false, true, messages.size());
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot write to the gRPC stream", e);
    }
  }

  /// Returns a buffer with the messages, each behind its gRPC prefix. A message is compressed only
  /// if that makes it smaller.
  private static ByteBuf frameMessages(
      List<Encoded> messages, Optional<MessageCompressor> compressor) {
    int capacity = 0;
    for (Encoded message : messages) {
      capacity += PREFIX_BYTES + message.length();
    }
    if (capacity > MAX_COPIED_BYTES) {
      return wrapMessages(messages, compressor);
    }
    ByteBuf buffer = ByteBufAllocator.DEFAULT.directBuffer(capacity, capacity);
    ByteBuffer out = buffer.nioBuffer(0, capacity);
    for (Encoded message : messages) {
      byte[] compressed = compress(message, compressor);
      if (compressed != null) {
        out.put((byte) 1).putInt(compressed.length).put(compressed);
      } else {
        out.put((byte) 0).putInt(message.length()).put(message.head()).put(message.body().bytes);
      }
    }
    return buffer.writerIndex(out.position());
  }

  /// Like [#frameMessages], but the buffer refers to the arrays of the messages.
  private static ByteBuf wrapMessages(
      List<Encoded> messages, Optional<MessageCompressor> compressor) {
    List<byte[]> parts = new ArrayList<>();
    for (Encoded message : messages) {
      byte[] compressed = compress(message, compressor);
      ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
      parts.add(prefix.array());
      if (compressed != null) {
        prefix.put((byte) 1).putInt(compressed.length);
        parts.add(compressed);
      } else {
        prefix.put((byte) 0).putInt(message.length());
        parts.add(message.head());
        parts.add(message.body().bytes);
      }
    }
    return Unpooled.wrappedBuffer(parts.toArray(byte[][]::new));
  }

  /// Returns the compressed message; null without a compressor, or if it is too large or would not
  /// be smaller.
  private static byte @Nullable [] compress(
      Encoded message, Optional<MessageCompressor> compressor) {
    byte[] compressed =
        compressor.isPresent() && message.length() <= MAX_COMPRESSED_BYTES
            ? compressor.get().compress(message)
            : null;
    return compressed != null && compressed.length < message.length() ? compressed : null;
  }
}
