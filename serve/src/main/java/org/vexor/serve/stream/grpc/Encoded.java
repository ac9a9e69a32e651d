package org.vexor.serve.stream.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A serialized protobuf message in two parts, so that many subscribers can share the body while
/// each has its own head. The message is the head followed by the body.
///
/// @param head the serialized names of the subscriber's matching filters, or an empty array; never
///   modified
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record Encoded(byte[] head, Body body) {
  private static final byte[] EMPTY = {};

  static final MethodDescriptor.Marshaller<Encoded> MARSHALLER =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(Encoded message) {
          return new ByteArrayInputStream(message.toByteArray());
        }

        @Override
        public Encoded parse(InputStream in) {
          throw new UnsupportedOperationException("responses are only written");
        }
      };

  /// The part of a message that subscribers share.
  public static final class Body {
    final byte[] bytes;

    /// The number of queued messages that refer to this body. The body counts only once towards the
    /// [QueueBudget].
    final AtomicInteger references = new AtomicInteger();

    /// The cached result of the latest compression; confined to the compression thread.
    MessageCompressor.@Nullable Result compressed;

    /// Wraps `bytes` without copying it.
    public Body(byte[] bytes) {
      this.bytes = bytes;
    }
  }

  /// Serializes a whole message as the body, with an empty head.
  public static Encoded of(MessageLite message) {
    return new Encoded(EMPTY, new Body(message.toByteArray()));
  }

  public byte[] toByteArray() {
    byte[] bytes = Arrays.copyOf(head, length());
    System.arraycopy(body.bytes, 0, bytes, head.length, body.bytes.length);
    return bytes;
  }

  int length() {
    return head.length + body.bytes.length;
  }
}
