package org.vexor.serve.stream.grpc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Codec;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.vexor.serve.stream.access.AccessControl;
import org.vexor.serve.stream.access.Disconnect;
import org.vexor.serve.stream.access.StreamLimits;

/// Tests how [Outbox] queues messages, applies the memory budget and ends a call.
final class OutboxTest {
  private final QueueBudget budget = new QueueBudget(1 << 20, 1 << 20, () -> 0);

  /// What the outboxes passed to the transport: messages and final status codes, in order.
  private final List<Object> sent = new ArrayList<>();

  /// Whether the fake transport accepts messages.
  private boolean isReady;

  /// Whether the fake transport stops accepting messages after the next one.
  private boolean blocksAfterSend;

  private final DeliveryDelays delays = new DeliveryDelays();
  private long newestSlot;
  private boolean hasFewConsumers = true;

  private Outbox outbox(AccessControl accessControl) {
    return new Outbox(
        new ServerCall<Encoded, Encoded>() {
          @Override
          public void request(int count) {}

          @Override
          public void sendHeaders(Metadata headers) {}

          @Override
          public void sendMessage(Encoded message) {
            sent.add(message);
            isReady &= !blocksAfterSend;
          }

          @Override
          public void close(Status status, Metadata trailers) {
            sent.add(status.getCode());
          }

          @Override
          public boolean isReady() {
            return isReady;
          }

          @Override
          public boolean isCancelled() {
            return false;
          }

          @Override
          public MethodDescriptor<Encoded, Encoded> getMethodDescriptor() {
            throw new UnsupportedOperationException();
          }
        },
        Optional.empty(),
        accessControl.admit(
            accessControl.authenticate(Optional.empty()).orElseThrow(), "gRPC", null),
        new Outbox.Shared(
            budget,
            new Compression(),
            () -> {},
            _ -> true,
            () -> newestSlot,
            () -> hasFewConsumers,
            delays));
  }

  private static AccessControl accessControl(int maxSubscribers) throws IOException {
    return new AccessControl(Optional.empty(), new StreamLimits(maxSubscribers, 1, 1));
  }

  private static Encoded message(int bodyBytes) {
    return new Encoded(new byte[1], new Encoded.Body(new byte[bodyBytes]));
  }

  @Test
  void liveMessagesLeaveBeforeTheirBatchEnds() throws IOException {
    Outbox outbox = outbox(accessControl(1));
    isReady = true;
    for (int i = 0; i < 20; i++) {
      outbox.add(message(1_023), System.nanoTime());
    }
    assertEquals(16, sent.size());
  }

  @Test
  void withManyConsumersLiveMessagesLeaveInLargeChunks() throws IOException {
    Outbox outbox = outbox(accessControl(1));
    isReady = true;
    hasFewConsumers = false;
    for (int i = 0; i < 80; i++) {
      outbox.add(message(1_023), System.nanoTime());
    }
    assertEquals(64, sent.size());
  }

  @Test
  void onlyAMessageThatWaitedForTheClientIsNotMeasured() throws IOException {
    Outbox outbox = outbox(accessControl(1));
    long receivedNs = System.nanoTime() + 1;
    outbox.add(message(1), receivedNs);
    outbox.flush();
    isReady = true;
    outbox.onReady();
    delays.everySecond();
    assertEquals(0, delays.counts().count());
    // Its shred is as old, but it has waited for a lookup table.
    outbox.add(message(1), receivedNs);
    outbox.flush();
    delays.everySecond();
    assertEquals(1, delays.counts().count());
  }

  @Test
  void theLagIsThatOfTheOldestQueuedMessage() throws IOException {
    Outbox outbox = outbox(accessControl(1));
    for (newestSlot = 100; newestSlot < 140; newestSlot++) {
      outbox.send(message(1));
    }
    assertEquals(40, outbox.lagSlots());
    isReady = true;
    outbox.drain();
    assertEquals(0, outbox.lagSlots());
  }

  @Test
  void theStatusFollowsTheQueuedMessages() throws IOException {
    Outbox outbox = outbox(accessControl(1));
    Encoded message = message(1);
    outbox.add(message);
    outbox.end(Disconnect.GAP, Status.OUT_OF_RANGE);
    outbox.send(message);
    assertEquals(List.of(), sent);
    isReady = true;
    outbox.drain();
    assertEquals(List.of(message, Status.Code.OUT_OF_RANGE), sent);
    assertEquals(0, budget.usedBytes());
  }

  @Test
  void aSharedBodyCountsOnceAndQueuesHaveNoRoomAboveHalfTheBudget() throws IOException {
    AccessControl accessControl = accessControl(2);
    List<Outbox> outboxes = List.of(outbox(accessControl), outbox(accessControl));
    Encoded shared = message(400 << 10);
    outboxes.forEach(outbox -> outbox.send(shared));
    assertTrue(outboxes.getFirst().hasRoom());
    outboxes.getLast().send(message(400 << 10));
    assertFalse(outboxes.getFirst().hasRoom());
    var onRoomCalls = new AtomicInteger();
    outboxes.getFirst().onRoom(onRoomCalls::incrementAndGet);
    isReady = true;
    outboxes.getFirst().drain();
    assertEquals(1, onRoomCalls.get());
    assertTrue(outboxes.getFirst().hasRoom());
  }

  @Test
  void aStalledCallReleasesItsPermitAndMemory() throws IOException {
    AccessControl accessControl = accessControl(1);
    Outbox outbox = outbox(accessControl);
    outbox.send(message(1));
    // Until the stall timeout of 120 seconds has passed, the call holds the only permit, so no
    // second call is admitted.
    for (int second = 0; second <= 120; second++) {
      assertThrows(StatusRuntimeException.class, () -> outbox(accessControl));
      outbox.checkStallTimeout();
    }
    assertEquals(List.of(Status.Code.RESOURCE_EXHAUSTED), sent);
    assertEquals(0, budget.usedBytes());
    assertTrue(outbox(accessControl).hasRoom());
  }

  @Test
  void aLargeMessageCountsUntilTheTransportHasSentIt() throws IOException {
    Outbox outbox = outbox(accessControl(1));
    isReady = true;
    blocksAfterSend = true;
    outbox.send(message(1 << 20));
    assertEquals(1, sent.size());
    assertTrue(budget.isExceeded(0, 0));
    assertFalse(outbox.hasRoom());
    isReady = true;
    outbox.drain();
    assertEquals(0, budget.usedBytes());
    assertTrue(outbox.hasRoom());
  }

  @Test
  void retainedDataCountsUntilTheCallIsAborted() throws IOException {
    Outbox outbox = outbox(accessControl(1));
    outbox.retain(message(1 << 20));
    assertTrue(budget.isExceeded(0, 0));
    assertTrue(outbox.hasRoom(), "the rest of the block must still be delivered");
    outbox.abortLagged();
    assertEquals(0, budget.usedBytes());
    assertTrue(outbox.lingeringBytes() > 1 << 20);
  }

  @Test
  void grpcJavaInternalsAreAccessible() {
    assertTrue(BatchWriter.isAvailable());
  }

  @Property(tries = 100)
  void compressedMessagesRoundTrip(@ForAll byte[] head, @ForAll byte[] body) throws IOException {
    var shared = new Encoded.Body(body);
    try (var gzip = new MessageCompressor.Gzip();
        var zstd = new MessageCompressor.Zstd()) {
      for (byte[] names : List.of(head, head.clone(), new byte[] {1})) {
        assertRoundTrip(new Codec.Gzip(), gzip, new Encoded(names, shared));
      }
      assertRoundTrip(new ZstdCodec(), zstd, new Encoded(head, shared));
    }
  }

  private static void assertRoundTrip(Codec codec, MessageCompressor compressor, Encoded message)
      throws IOException {
    try (var in = codec.decompress(new ByteArrayInputStream(compressor.compress(message)))) {
      assertArrayEquals(message.head(), in.readNBytes(message.head().length));
      assertArrayEquals(message.body().bytes, in.readAllBytes());
    }
  }
}
