package org.vexor.serve.stream.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/// A serialized protobuf message in two parts, so that subscribers share the body and differ only
/// in their filter names. Immutable.
public final class Encoded {
  private static final byte[] EMPTY = {};

  static final MethodDescriptor.Marshaller<Encoded> MARSHALLER =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(Encoded message) {
          return message.new Bytes();
        }

        @Override
        public Encoded parse(InputStream in) {
          try {
            return new Encoded(EMPTY, in.readAllBytes());
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  private final byte[] head;
  private final byte[] body;

  /// The arrays are not copied.
  public Encoded(byte[] head, byte[] body) {
    this.head = head;
    this.body = body;
  }

  public static Encoded of(MessageLite message) {
    return new Encoded(EMPTY, message.toByteArray());
  }

  int length() {
    return head.length + body.length;
  }

  private final class Bytes extends InputStream implements KnownLength, Drainable {
    private int position;

    @Override
    public int available() {
      return length() - position;
    }

    @Override
    public int drainTo(OutputStream out) throws IOException {
      if (position > 0) {
        return (int) transferTo(out);
      }
      out.write(head);
      out.write(body);
      position = length();
      return position;
    }

    @Override
    public int read() {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
      byte[] part = position < head.length ? head : body;
      int from = position < head.length ? position : position - head.length;
      int count = Math.min(length, part.length - from);
      System.arraycopy(part, from, target, offset, count);
      position += count;
      return count == 0 && length > 0 ? -1 : count;
    }
  }
}
