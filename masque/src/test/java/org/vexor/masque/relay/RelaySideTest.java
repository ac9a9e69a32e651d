package org.vexor.masque.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.StreamError;

/// Tests how a tunnel ends, with fake streams and a simulated clock.
final class RelaySideTest {
  private final EmbeddedChannel loop = new EmbeddedChannel();
  private final List<String> events = new ArrayList<>();
  private HttpVersion version = HttpVersion.HTTP_3;
  private boolean isWritable = true;
  private Runnable onReading = () -> {};

  private final RelaySide near =
      new RelaySide(
          new FakeStream("near"),
          StreamError.CONNECT,
          new FakeStream("far"),
          /* isFarASocket= */ true,
          (reason, hasFailed, _, _) -> events.add("over: " + reason + (hasFailed ? ", far" : "")));
  private final RelaySide far = near.other();

  RelaySideTest() {
    loop.freezeTime();
  }

  @Test
  void aHalfClosedTunnelWaitsForItsResponse() {
    near.finished();
    assertAfter(3_600_000, "far FIN");
    far.data(bytes(10));
    far.finished();
    near.closed();
    far.closed();
    assertAfter(3_600_000, "near 10 B", "near FIN", "over: finished");
  }

  @Test
  void aCloseWithoutAFinIsAResetAfterTheLastBytes() {
    far.data(bytes(16_000));
    far.closed();
    assertAfter(1_249, "near 16000 B", "near pauses", "over: closed, far");
    assertAfter(1, "near reset");
  }

  @Test
  void aResetWaitsAtMostFiveSecondsAndNoFinFollows() {
    near.data(bytes(1_000_000));
    near.aborted(8);
    far.finished();
    assertAfter(5_249, "far 1000000 B", "far pauses", "over: ABORTED 0x8", "near reset");
    assertAfter(1, "far reset");
  }

  @Test
  void aSocketIsClosedAtOnceWhenTheStreamsPeerHasGone() {
    near.finished();
    near.stopped();
    far.data(bytes(10));
    assertAfter(0, "far FIN", "far reads", "over: stopped", "far stops receiving");
  }

  @ParameterizedTest
  @CsvSource({
    "HTTP_3, 100, 0, 2, near stops receiving",
    "HTTP_3, 1000000, 70, 2, near stops receiving",
    "HTTP_2, 10000000, 0, 600, near stops receiving",
    "HTTP_1_1, 100, 10, 2, near stops receiving",
    "HTTP_1_1, 1000000, 70, 2, near reset",
    "HTTP_1_1, 4000000, 70, 182, near stops receiving"
  })
  void aStreamIsReleasedOnceTheBytesOfAClosedSocketHaveBeenDelivered(
      HttpVersion http, int length, long secondsUntilClosed, long seconds, String ending) {
    version = http;
    far.data(bytes(length));
    far.finished();
    assertAfter(secondsUntilClosed * 1_000, "near " + length + " B", "near FIN");
    far.closed();
    assertAfter(seconds * 1_000 - 1, "near reads");
    assertAfter(1, "over: closed, far", ending);
  }

  @Test
  void aPeerThatStopsReadingUnblocksTheOtherAndMayStillSend() {
    isWritable = false;
    near.dataRead();
    onReading =
        () -> {
          near.data(bytes(10));
          near.dataRead();
        };
    far.stopped();
    far.data(bytes(20));
    assertAfter(3_600_000, "near pauses", "near reads", "near 20 B");
  }

  private void assertAfter(long ms, String... expected) {
    loop.runPendingTasks();
    loop.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
    loop.runPendingTasks();
    assertEquals(List.of(expected), events);
    events.clear();
  }

  private static ByteBuf bytes(int length) {
    return Unpooled.wrappedBuffer(new byte[length]);
  }

  private final class FakeStream implements RequestStream {
    private final String name;

    FakeStream(String name) {
      this.name = name;
    }

    @Override
    public HttpVersion version() {
      return version;
    }

    @Override
    public EventLoop eventLoop() {
      return loop.eventLoop();
    }

    @Override
    public ByteBufAllocator allocator() {
      return loop.alloc();
    }

    @Override
    public void write(ByteBuf bytes) {
      events.add(name + " " + bytes.readableBytes() + " B");
      bytes.release();
    }

    @Override
    public void flush() {}

    @Override
    public boolean isWritable() {
      return isWritable;
    }

    @Override
    public void setReading(boolean reading) {
      events.add(name + (reading ? " reads" : " pauses"));
      if (reading) {
        onReading.run();
      }
    }

    @Override
    public void finish() {
      events.add(name + " FIN");
    }

    @Override
    public void abort(StreamError error) {
      events.add(name + " reset");
    }

    @Override
    public void stopReceiving(StreamError error) {
      events.add(name + " stops receiving");
    }

    @Override
    public boolean isOpen() {
      return true;
    }
  }
}
