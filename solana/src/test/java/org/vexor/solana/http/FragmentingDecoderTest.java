package org.vexor.solana.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FragmentingDecoderTest {
  private static final int[] LENGTHS = {0, 1, 125, 126, 127, 65_535, 65_536};

  @Property(tries = 100)
  void decodesWhatNettyEncodesHoweverItIsSplit(@ForAll long seed) {
    var random = new Random(seed);
    var server = new EmbeddedChannel(new WebSocket13FrameEncoder(/* maskPayload= */ false));
    List<String> expected = new ArrayList<>();
    for (char letter = 'a'; letter < 'e'; letter++) {
      String first = String.valueOf(letter).repeat(LENGTHS[random.nextInt(LENGTHS.length)]);
      String second = "z".repeat(LENGTHS[random.nextInt(LENGTHS.length)]);
      boolean isWhole = random.nextBoolean();
      server.writeOutbound(new TextWebSocketFrame(isWhole, 0, first));
      if (!isWhole) {
        server.writeOutbound(new PingWebSocketFrame(Unpooled.wrappedBuffer(new byte[] {'p'})));
        server.writeOutbound(new ContinuationWebSocketFrame(true, 0, second));
        expected.add("ping p");
      }
      expected.add(isWhole ? first : first + second);
    }
    var client = new EmbeddedChannel(new FragmentingDecoder());
    for (ByteBuf bytes = server.readOutbound(); bytes != null; bytes = server.readOutbound()) {
      while (bytes.isReadable()) {
        int length = 1 + random.nextInt(random.nextBoolean() ? 3 : 30_000);
        client.writeInbound(bytes.readBytes(Math.min(length, bytes.readableBytes())));
      }
      bytes.release();
    }
    List<String> decoded = new ArrayList<>();
    var message = new StringBuilder();
    for (WebSocketFrame frame = client.readInbound(); frame != null; frame = client.readInbound()) {
      String text = frame.content().toString(UTF_8);
      if (frame instanceof PingWebSocketFrame) {
        decoded.add("ping " + text);
      } else if (frame.isFinalFragment()) {
        decoded.add(message + text);
        message.setLength(0);
      } else {
        message.append(text);
      }
      frame.release();
    }
    assertEquals(expected, decoded);
  }

  @Test
  void emitsTheStartOfAHugeFrame() {
    var client = new EmbeddedChannel(new FragmentingDecoder());
    client.writeInbound(
        Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump("817f000000100000000078")));
    WebSocketFrame frame = client.readInbound();
    assertEquals("x", frame.content().toString(UTF_8));
    assertFalse(frame.isFinalFragment());
  }

  @ParameterizedTest
  @CsvSource({
    "820100, unexpected binary message",
    "8181, it is masked",
    "897e, a control frame is too long",
    "8000, unexpected opcode",
    "01008100, unexpected opcode",
    "c100, unexpected opcode",
    "817f8000000000000000, negative length"
  })
  void refusesAnInvalidFrame(String hex, String reason) {
    var client = new EmbeddedChannel(new FragmentingDecoder());
    ByteBuf bytes = Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(hex));
    var failure = assertThrows(CorruptedFrameException.class, () -> client.writeInbound(bytes));
    assertTrue(String.valueOf(failure.getMessage()).endsWith(reason), failure.getMessage());
  }

  @FuzzTest(maxDuration = "10s")
  void neverEmitsMoreThanItReceives(FuzzedDataProvider data) {
    byte[] bytes = data.consumeRemainingAsBytes();
    var client = new EmbeddedChannel(new FragmentingDecoder());
    try {
      client.writeInbound(Unpooled.wrappedBuffer(bytes));
    } catch (CorruptedFrameException _) {
      // The frames before the invalid one are checked.
    }
    int emitted = 0;
    for (WebSocketFrame frame = client.readInbound(); frame != null; frame = client.readInbound()) {
      emitted += 2 + frame.content().readableBytes();
    }
    assertTrue(emitted <= bytes.length);
  }
}
