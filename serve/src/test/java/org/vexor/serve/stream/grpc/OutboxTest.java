package org.vexor.serve.stream.grpc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/// Queueing and compression of outgoing messages.
final class OutboxTest {
  @Test
  void theStatusFollowsTheQueuedMessages() {
    List<Object> sent = new ArrayList<>();
    var isReady = new AtomicBoolean();
    var outbox =
        new Outbox(
            new ServerCall<Encoded, Encoded>() {
              @Override
              public void request(int count) {}

              @Override
              public void sendHeaders(Metadata headers) {}

              @Override
              public void sendMessage(Encoded message) {
                sent.add(message);
              }

              @Override
              public void close(Status status, Metadata trailers) {
                sent.add(status);
              }

              @Override
              public boolean isReady() {
                return isReady.get();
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
            new AtomicLong());
    var message = new Encoded(new byte[1], new byte[1]);
    outbox.send(message);
    outbox.end(Status.OUT_OF_RANGE);
    outbox.send(message);
    assertEquals(List.of(), sent);
    isReady.set(true);
    outbox.drain();
    assertEquals(List.of(message, Status.OUT_OF_RANGE), sent);
  }

  @Property(tries = 100)
  void zstdRoundTrips(@ForAll byte[] head, @ForAll byte[] body) throws IOException {
    var wire = new ByteArrayOutputStream();
    try (var out = new ZstdCodec().compress(wire)) {
      Encoded.MARSHALLER.stream(new Encoded(head, body)).transferTo(out);
    }
    try (var in = new ZstdCodec().decompress(new ByteArrayInputStream(wire.toByteArray()))) {
      assertArrayEquals(head, in.readNBytes(head.length));
      assertArrayEquals(body, in.readAllBytes());
    }
  }
}
