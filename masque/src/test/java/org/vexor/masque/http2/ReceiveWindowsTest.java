package org.vexor.masque.http2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests [ReceiveWindows] with Netty's flow controller, on a path with a round trip of 80 ms.
final class ReceiveWindowsTest {
  private static final int MIB = 1 << 20;
  private static final int CONNECTION_BYTES = 32 * MIB;
  private static final long ROUND_TRIP_NS = 80_000_000;
  private static final byte[] DATA = new byte[8 * MIB];

  private final Http2FrameCodec codec = Http2FrameCodecBuilder.forServer().build();
  private final EmbeddedChannel channel = new EmbeddedChannel(codec);
  private final Http2LocalFlowController flow = codec.connection().local().flowController();
  private long nowNs;
  private final ReceiveWindows windows =
      new ReceiveWindows(channel, codec.connection(), CONNECTION_BYTES, () -> nowNs);

  ReceiveWindowsTest() throws Http2Exception {
    flow.initialWindowSize(MIB);
    nowNs += ROUND_TRIP_NS;
    windows.onSettingsAcknowledged();
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  private final class Tunnel {
    final Http2Stream stream;
    final ReceiveWindows.Window window;

    Tunnel() throws Http2Exception {
      var remote = codec.connection().remote();
      stream = remote.createStream((remote.lastStreamCreated() + 1) | 1, false);
      window = windows.new Window(stream::id);
    }

    /// The peer sends all that the windows allow.
    int fill() throws Http2Exception {
      int bytes =
          Math.min(flow.windowSize(stream), flow.windowSize(codec.connection().connectionStream()));
      flow.receiveFlowControlledFrame(stream, Unpooled.wrappedBuffer(DATA, 0, bytes), 0, false);
      return bytes;
    }

    /// Reads ten windows, one in each interval, and returns the size of the last.
    int read(long intervalNs) throws Http2Exception {
      int bytes = 0;
      for (int i = 0; i < 10; i++) {
        nowNs += intervalNs;
        bytes = fill();
        flow.consumeBytes(stream, bytes);
        window.onRead(bytes);
      }
      return flow.initialWindowSize(stream);
    }
  }

  @Test
  void onlyAWindowThatLimitsTheRateGrows() throws Http2Exception {
    assertEquals(MIB, new Tunnel().read(4 * ROUND_TRIP_NS));
    assertEquals(8 * MIB, new Tunnel().read(2 * ROUND_TRIP_NS));
  }

  @Test
  void growthIsLimitedToAQuarterOfTheConnectionAndReturnedOnClose() throws Http2Exception {
    var first = new Tunnel();
    assertEquals(8 * MIB, first.read(ROUND_TRIP_NS));
    var second = new Tunnel();
    assertEquals(2 * MIB, second.read(ROUND_TRIP_NS));
    first.window.close();
    assertEquals(8 * MIB, second.read(ROUND_TRIP_NS));
  }

  @Test
  void pausedStreamsWithGrownWindowsBlockNoOther() throws Http2Exception {
    int heldBytes = 0;
    for (int i = 0; i < 15; i++) {
      var paused = new Tunnel();
      paused.read(ROUND_TRIP_NS);
      heldBytes += paused.fill();
    }
    assertTrue(heldBytes > CONNECTION_BYTES / 2, "held " + heldBytes);
    var reader = new Tunnel();
    for (int i = 0; i < 10; i++) {
      reader.read(ROUND_TRIP_NS);
    }
    assertTrue(reader.fill() > 0);
  }
}
