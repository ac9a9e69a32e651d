package org.vexor.masque.forward;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.StreamListener;

/// Encodes a forwarded request as HTTP/1.1 for the origin server. A body is sent with its declared
/// `Content-Length` or, if it has none, with chunked encoding. Confined to the event loop of the
/// client's stream.
final class OriginRequest {
  /// The methods whose requests get `Content-Length: 0` if they have no body.
  private static final Set<String> METHODS_WITH_BODY = Set.of("POST", "PUT", "PATCH");

  private final RequestHead head;
  private final String via;
  private final StreamListener origin;

  /// The number of body bytes still expected, if the request has a `Content-Length`. It is negative
  /// if the body was too long.
  private long remainingBytes;

  private Framing bodyFraming = Framing.UNKNOWN;
  private boolean isFinished;

  private enum Framing {
    /// The framing is not known yet: HTTP/2 and HTTP/3 need not announce a body.
    UNKNOWN,
    FIXED_LENGTH,
    CHUNKED
  }

  /// Creates an encoder for one request.
  ///
  /// @param head a request that has passed the checks of [OriginHead#validationError]
  /// @param via the proxy's entry in the `Via` field
  /// @param origin receives the encoded bytes
  OriginRequest(RequestHead head, String via, StreamListener origin) {
    this.head = head;
    this.via = via;
    this.origin = origin;
  }

  /// Sends the request head at once if the request has a `Content-Length`, `Transfer-Encoding` or
  /// `Expect` field. Otherwise the head is sent with the first body bytes, or at the end of the
  /// request.
  void begin() {
    Optional<String> length = head.fields().single("content-length");
    if (length.isPresent()) {
      remainingBytes = Long.parseLong(length.get());
      begin(Framing.FIXED_LENGTH, "", "");
    } else if (head.fields().contains("transfer-encoding") || head.fields().contains("expect")) {
      beginChunkedBody();
    }
  }

  private void beginChunkedBody() {
    begin(Framing.CHUNKED, "transfer-encoding", "chunked");
  }

  /// Sets the body framing and sends the request head, with the additional field `name: value`
  /// unless `name` is empty.
  private void begin(Framing framing, String name, String value) {
    bodyFraming = framing;
    FieldLines fields = OriginHead.withVia(OriginHead.endToEnd(head.fields()), via);
    write(
        OriginHead.text(
            head.method(),
            new AbsoluteUrl(head.authority(), head.path()),
            name.isEmpty() ? fields : fields.with(name, value)));
  }

  /// Sends body bytes.
  ///
  /// @return false if they exceed the declared length
  boolean data(ByteBuf bytes) {
    int length = bytes.readableBytes();
    if (length == 0) {
      return true;
    }
    if (bodyFraming == Framing.UNKNOWN) {
      beginChunkedBody();
    }
    if (bodyFraming == Framing.CHUNKED) {
      write(Integer.toHexString(length) + "\r\n");
      origin.data(bytes);
      write("\r\n");
      return true;
    }
    remainingBytes -= length;
    if (remainingBytes >= 0) {
      origin.data(bytes);
    }
    return remainingBytes >= 0;
  }

  /// Ends the body. Idempotent.
  ///
  /// @return false if the body is shorter than its declared length
  boolean finish() {
    if (!isFinished && bodyFraming == Framing.UNKNOWN) {
      boolean needsContentLength = METHODS_WITH_BODY.contains(head.method());
      begin(Framing.FIXED_LENGTH, needsContentLength ? "content-length" : "", "0");
    } else if (!isFinished && bodyFraming == Framing.CHUNKED) {
      write("0\r\n\r\n");
    }
    isFinished = true;
    return remainingBytes == 0;
  }

  private void write(String text) {
    ByteBuf bytes = Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1);
    try {
      origin.data(bytes);
    } finally {
      bytes.release();
    }
  }
}
