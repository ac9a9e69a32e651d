package org.vexor.masque.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.StreamListener;

/// Tests how a forwarded request is encoded as HTTP/1.1 for the origin server.
final class OriginRequestTest {
  private static final String VIA = "Via: 1.1 lab\r\n";

  private static final class ByteRecorder implements StreamListener {
    private final ByteBuf bytes = Unpooled.buffer();

    @Override
    public void data(ByteBuf chunk) {
      bytes.writeBytes(chunk.duplicate());
    }

    @Override
    public void finished() {}

    @Override
    public void aborted(long code) {}

    @Override
    public void closed() {}

    private String text() {
      return bytes.toString(StandardCharsets.ISO_8859_1);
    }
  }

  private final ByteRecorder output = new ByteRecorder();

  private static RequestHead head(String method, String path, FieldLines fields) {
    return new RequestHead(method, Optional.empty(), "http", "a.test", path, fields);
  }

  private OriginRequest startRequest(String method, FieldLines fields) {
    var request = new OriginRequest(head(method, "/", fields), "1.1 lab", output);
    request.begin();
    return request;
  }

  private static ByteBuf bytes(String text) {
    return Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1);
  }

  /// HTTP/2 and HTTP/3 requests can have a body without Content-Length.
  @Test
  void chunksABodyOfUnknownLength() {
    OriginRequest request = startRequest("POST", FieldLines.EMPTY);
    assertEquals("", output.text());
    assertTrue(request.data(bytes("abc")) && request.data(bytes("")) && request.data(bytes("d")));
    assertTrue(request.finish());
    assertTrue(request.finish(), "finish() must be idempotent");
    assertEquals(
        "POST / HTTP/1.1\r\nHost: a.test\r\n"
            + VIA
            + "Transfer-Encoding: chunked\r\nConnection: close\r\n\r\n"
            + "3\r\nabc\r\n1\r\nd\r\n0\r\n\r\n",
        output.text());
  }

  @Test
  void omitsFramingWithoutABody() {
    assertTrue(startRequest("GET", FieldLines.EMPTY).finish());
    assertEquals(
        "GET / HTTP/1.1\r\nHost: a.test\r\n" + VIA + "Connection: close\r\n\r\n", output.text());
  }

  @Test
  void detectsAContentLengthMismatch() {
    FieldLines contentLengthOfThree = FieldLines.EMPTY.with("content-length", "3");
    OriginRequest shorter = startRequest("POST", contentLengthOfThree);
    assertTrue(shorter.data(bytes("ab")));
    assertFalse(shorter.finish());
    OriginRequest longer = startRequest("POST", contentLengthOfThree);
    assertTrue(longer.data(bytes("ab")));
    assertFalse(longer.data(bytes("cd")));
    assertFalse(output.text().contains("cd"));
  }

  /// No method, path or header field from an HTTP/2 client can smuggle a second request to the
  /// origin.
  @Property(tries = 500)
  void emitsAtMostOneRequest(
      @ForAll @Size(max = 12) List<Byte> tokenChoices,
      @ForAll @Size(max = 3) List<Byte> body,
      @ForAll boolean hasContentLength) {
    String[] tokens = {"G", "x", "a", "connection", "content-length", "1", " ", "\r\n", ":", "\t"};
    // The parts are the method, the path, a field name and a field value.
    String[] requestParts = {"", "", "", ""};
    for (int i = 0; i < tokenChoices.size(); i++) {
      requestParts[i % 4] += tokens[Math.floorMod(tokenChoices.get(i), tokens.length)];
    }
    FieldLines fields = FieldLines.of(List.of(Map.entry(requestParts[2], requestParts[3])));
    if (hasContentLength) {
      fields = fields.with("content-length", Integer.toString(body.size()));
    }
    RequestHead head = head(requestParts[0], "/" + requestParts[1], fields);
    if (OriginHead.validationError(head).isPresent()) {
      return;
    }
    var encoded = new ByteRecorder();
    var request = new OriginRequest(head, "1.1 lab", encoded);
    request.begin();
    boolean isEncodedCompletely = true;
    for (Byte bodyByte : body) {
      isEncodedCompletely &= request.data(Unpooled.wrappedBuffer(new byte[] {bodyByte}));
    }
    isEncodedCompletely &= request.finish();
    var origin = new EmbeddedChannel(new HttpRequestDecoder(), new HttpObjectAggregator(1_000));
    boolean _ = origin.writeInbound(encoded.bytes);
    FullHttpRequest decoded = origin.readInbound();
    if (isEncodedCompletely) {
      assertEquals(requestParts[0], decoded.method().name());
      assertEquals(body.size(), decoded.content().readableBytes());
      assertTrue(decoded.decoderResult().isSuccess());
      assertFalse(origin.finish(), "the origin must not decode a second request");
    } else {
      assertNull(origin.readInbound(), "the origin must not decode a second request");
    }
    ReferenceCountUtil.release(decoded);
  }

  @Test
  void cookieFieldsAreJoined() {
    String text =
        OriginHead.text(
            "GET",
            new AbsoluteUrl("example.com", "/"),
            FieldLines.EMPTY.with("cookie", "a=1").with("cookie", "b=2"));
    assertEquals(
        List.of("Cookie: a=1; b=2"),
        text.lines().filter(line -> line.startsWith("Cookie")).toList());
  }
}
