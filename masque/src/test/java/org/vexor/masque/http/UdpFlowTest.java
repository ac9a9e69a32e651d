package org.vexor.masque.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.masque.capsule.CapsuleWriter;

final class UdpFlowTest {
  private final EmbeddedChannel loop = new EmbeddedChannel();
  private final RecordingStream stream = new RecordingStream();
  private final FlowCounters counters = new FlowCounters();

  private UdpFlow congestedFlow() {
    loop.freezeTime();
    stream.isWritable = false;
    return new UdpFlow(
        stream,
        new UdpFlowHandler() {
          @Override
          public void payload(ByteBuf payload) {}

          @Override
          public void ended(FlowEnd end) {}
        },
        counters);
  }

  private static void send(UdpFlow flow, int value) {
    assertEquals(UdpFlow.Sent.QUEUED, flow.send(Unpooled.wrappedBuffer(new byte[] {(byte) value})));
  }

  @Test
  void dropsOnlyThePayloadsThatHaveWaitedTooLong() {
    UdpFlow flow = congestedFlow();
    send(flow, 1);
    loop.advanceTimeBy(1, TimeUnit.MILLISECONDS);
    send(flow, 2);
    loop.advanceTimeBy(249, TimeUnit.MILLISECONDS);
    stream.isWritable = true;
    send(flow, 3);
    flow.writable();
    assertEquals(List.of(2, 3), stream.lastBytes);
    assertEquals(2, counters.sent());
    assertEquals(Map.of(FlowDrop.SEND_QUEUE_FULL, 1L), counters.drops());
  }

  @Test
  void lastingOverloadKeepsOnlyTheLast20Milliseconds() {
    UdpFlow flow = congestedFlow();
    for (int i = 1; i <= 60; i++) {
      loop.advanceTimeBy(i < 60 ? 50 : 10, TimeUnit.MILLISECONDS);
      send(flow, i);
    }
    stream.isWritable = true;
    flow.writable();

    assertEquals(List.of(59, 60), stream.lastBytes);

    stream.isWritable = false;
    loop.advanceTimeBy(200, TimeUnit.MILLISECONDS);
    send(flow, 61);
    loop.advanceTimeBy(30, TimeUnit.MILLISECONDS);
    stream.isWritable = true;
    flow.writable();
    assertEquals(List.of(59, 60), stream.lastBytes, "a short gap does not end the overload");
  }

  /// @param medianWaitMs of the payloads that were sent
  private record Delivery(long percent, long medianWaitMs) {}

  /// Offers bursts to a connection that takes a batch of payloads at fixed intervals.
  private Delivery feed(
      SendBacklog backlog, int seconds, int burst, int burstMs, int batch, int batchMs) {
    List<Long> waitsMs = new ArrayList<>();
    var credit = new AtomicLong();
    for (int ms = 0; ms < 1_000 * seconds; ms++) {
      loop.advanceTimeBy(1, TimeUnit.MILLISECONDS);
      long nowMs = TimeUnit.NANOSECONDS.toMillis(loop.eventLoop().ticker().nanoTime());
      for (int i = 0; i < burst && ms % burstMs == 0; i++) {
        boolean _ = backlog.offer(nowMs, Unpooled.wrappedBuffer(new byte[1_228]));
      }
      if (ms % batchMs == 0) {
        credit.set(batch);
      }
      backlog.drain(
          () -> credit.get() > 0,
          (_, queuedMs) -> {
            credit.decrementAndGet();
            waitsMs.add(nowMs - queuedMs);
          });
    }
    backlog.drain(() -> true, (_, _) -> {});
    waitsMs.sort(null);
    return new Delivery(
        100L * waitsMs.size() * burstMs / (1_000L * seconds * burst),
        waitsMs.get(waitsMs.size() / 2));
  }

  private SendBacklog backlog() {
    loop.freezeTime();
    return new SendBacklog(stream, () -> {});
  }

  /// The second feed fills the backlog before anything expires, and the third has a slow path.
  @ParameterizedTest
  @CsvSource({"3, 1, 1", "20, 10, 1", "1, 30, 150"})
  void anOverloadedFeedGetsTheShortQueue(int perMs, int batch, int batchMs) {
    Delivery delivery = feed(backlog(), 12, perMs, 1, batch, batchMs);
    assertTrue(delivery.medianWaitMs() < 20, delivery.toString());
  }

  @Test
  void burstsThatFitAreDeliveredAgainAfterAnOverload() {
    SendBacklog backlog = backlog();
    assertEquals(33, feed(backlog, 5, 3, 1, 1, 1).percent());
    Delivery _ = feed(backlog, 2, 120, 250, 1, 1);
    assertEquals(100, feed(backlog, 2, 120, 250, 1, 1).percent());
  }

  @Test
  void burstsThatAlmostFitKeepTheLongQueue() {
    assertEquals(new Delivery(83, 125), feed(backlog(), 10, 300, 250, 1, 1));
  }

  @Test
  void aStalledFlowHoldsBoundedMemoryForABoundedTime() {
    UdpFlow flow = congestedFlow();
    int offered = 1;
    while (flow.send(Unpooled.wrappedBuffer(new byte[1_228])) == UdpFlow.Sent.QUEUED) {
      assertTrue(offered++ * 1_228 <= SendBacklog.MAX_BYTES);
    }
    assertTrue(offered > 5_400 / 4, "holds mainnet's feed for as long as it may wait");
    loop.advanceTimeBy(SendBacklog.MAX_WAIT_NS, TimeUnit.NANOSECONDS);
    loop.runScheduledPendingTasks();
    assertEquals(Map.of(FlowDrop.SEND_QUEUE_FULL, (long) offered), counters.drops());
  }

  @Test
  void anOrderlyCloseSendsTheBacklogAndALostConnectionCountsIt() {
    UdpFlow closed = congestedFlow();
    UdpFlow lost = congestedFlow();
    send(closed, 1);
    send(lost, 2);
    closed.close();
    lost.closed();
    assertEquals(List.of(1), stream.lastBytes);
    assertEquals(Map.of(FlowDrop.SEND_CLOSED, 1L), counters.drops());
  }

  @ParameterizedTest
  @CsvSource({"0, a DATAGRAM capsule of 70000 bytes", "17, a type 0x11 capsule of 70000 bytes"})
  void namesTypeOfOversizedCapsule(long capsuleType, String expectedText) {
    var ends = new ArrayList<FlowEnd>();
    var handler =
        new UdpFlowHandler() {
          @Override
          public boolean wantsCapsule(long type) {
            return true;
          }

          @Override
          public void payload(ByteBuf payload) {}

          @Override
          public void ended(FlowEnd end) {
            ends.add(end);
          }
        };
    ByteBuf header = Unpooled.buffer();
    CapsuleWriter.writeHeader(header, capsuleType, 70_000);
    new UdpFlow(stream, handler, new FlowCounters()).data(header);
    assertEquals(List.of(new FlowEnd(FlowEnd.Kind.MALFORMED, 0, expectedText)), ends);
  }

  private final class RecordingStream implements RequestStream {
    private final List<Integer> lastBytes = new ArrayList<>();
    private boolean isWritable = true;

    @Override
    public HttpVersion version() {
      return HttpVersion.HTTP_2;
    }

    @Override
    public EventLoop eventLoop() {
      return loop.eventLoop();
    }

    @Override
    public ByteBufAllocator allocator() {
      return ByteBufAllocator.DEFAULT;
    }

    @Override
    public void write(ByteBuf bytes) {
      lastBytes.add((int) bytes.getByte(bytes.writerIndex() - 1));
      bytes.release();
    }

    @Override
    public void flush() {}

    @Override
    public boolean isWritable() {
      return isWritable;
    }

    @Override
    public void setReading(boolean reading) {}

    @Override
    public void finish() {}

    @Override
    public void abort(StreamError error) {}

    @Override
    public boolean isOpen() {
      return true;
    }
  }
}
