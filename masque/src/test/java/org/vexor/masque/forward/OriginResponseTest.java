package org.vexor.masque.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.vexor.masque.http.ResponseHead;

/// Tests the decoding of an origin server's HTTP/1.1 response.
final class OriginResponseTest {
  /// Records the callbacks as text: each status, the header fields, the body, and then "whole" for
  /// a complete response or "broken" for a malformed one.
  private static final class Recorder implements OriginResponse.Reader {
    private final StringBuilder text = new StringBuilder();
    private int endCount;

    @Override
    public void interim(ResponseHead head) {
      text.append(head.status()).append(' ');
    }

    @Override
    public void head(ResponseHead head) {
      text.append(head.status()).append(' ').append(head.fields()).append(' ');
    }

    @Override
    public void body(ByteBuf bytes) {
      text.append(bytes.toString(StandardCharsets.ISO_8859_1));
      bytes.release();
    }

    @Override
    public void complete() {
      text.append(" whole");
      endCount++;
    }

    @Override
    public void malformed() {
      text.append(" broken");
      endCount++;
    }
  }

  /// Parses a response that arrives in several reads.
  ///
  /// @param readSizes the sizes of the first reads, each taken modulo 32; one more read delivers
  ///   the remaining bytes
  private static Recorder parse(byte[] bytes, List<Byte> readSizes) {
    var recorder = new Recorder();
    try (var response = new OriginResponse(false, recorder)) {
      ByteBuf input = Unpooled.wrappedBuffer(bytes);
      for (int i = 0; input.isReadable() && i < readSizes.size(); i++) {
        response.read(
            input.readRetainedSlice(Math.min(input.readableBytes(), readSizes.get(i) & 0x1f)));
      }
      response.read(input.readRetainedSlice(input.readableBytes()));
      response.end();
      input.release();
    }
    return recorder;
  }

  @Property(tries = 300)
  void parsesWithAnyFragmentation(@ForAll @Size(max = 12) List<Byte> readSizes) {
    // Each row holds a response and the text that the Recorder is expected to produce for it.
    String[][] testCases = {
      {"HTTP/1.1 200 OK\r\nA: b\r\n\r\nall", "200 [a=b] all whole"},
      {
        "HTTP/1.1 103 Early\r\n\r\nHTTP/1.1 404 No\r\nContent-Length: 1\r\n\r\nxy",
        "103 404 [content-length=1] x whole"
      },
      {
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n",
        "200 [] abc whole"
      },
      {"HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nabc", "200 [content-length=4] abc broken"},
      {"HTTP/1.1 101 Switching Protocols\r\nUpgrade: x\r\n\r\nabc", " broken"},
      {"HTTP/1.1 200 OK\r\nA: ", " broken"},
      {"SSH-2.0-x\r\n", " broken"},
    };
    for (String[] testCase : testCases) {
      byte[] bytes = testCase[0].getBytes(StandardCharsets.ISO_8859_1);
      assertEquals(testCase[1], parse(bytes, readSizes).text.toString());
    }
  }

  @FuzzTest(maxDuration = "30s")
  void neverThrowsAndEndsOnce(byte[] bytes) {
    if (bytes != null) {
      assertEquals(1, parse(bytes, List.of((byte) 7, (byte) 9)).endCount);
      byte[] head =
          "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
              .getBytes(StandardCharsets.US_ASCII);
      ByteBuf input = Unpooled.wrappedBuffer(head, bytes);
      byte[] chunkedResponse = new byte[input.readableBytes()];
      input.readBytes(chunkedResponse).release();
      assertTrue(parse(chunkedResponse, List.of()).endCount == 1);
    }
  }
}
