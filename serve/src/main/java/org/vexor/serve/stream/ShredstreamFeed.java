package org.vexor.serve.stream;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.ServerServiceDefinition;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.vexor.proto.ShredstreamProto;
import org.vexor.proto.ShredstreamProxyGrpc;
import org.vexor.serve.stream.grpc.Encoded;
import org.vexor.serve.stream.grpc.Outbox;
import org.vexor.serve.stream.grpc.StreamingCalls;
import org.vexor.serve.stream.grpc.Subscription;
import org.vexor.solana.Hash;
import org.vexor.turbine.entries.EntryListener;

/// ShredStream's `SubscribeEntries`: every batch, earliest first. The protocol has no message for
/// retractions, gaps or the end of a slot.
final class ShredstreamFeed implements EntryListener {
  private final Set<Outbox> subscribers = new CopyOnWriteArraySet<>();

  ServerServiceDefinition bind(StreamingCalls calls) {
    return calls.bind(
        ShredstreamProxyGrpc.bindService(new ShredstreamProxyGrpc.AsyncService() {}),
        ShredstreamProxyGrpc.getSubscribeEntriesMethod(),
        (outbox, _) -> open(outbox));
  }

  private Subscription<ShredstreamProto.SubscribeEntriesRequest> open(Outbox outbox) {
    return new Subscription<>() {
      @Override
      public Runnable request(ShredstreamProto.SubscribeEntriesRequest request) {
        return () -> subscribers.add(outbox);
      }

      @Override
      public Runnable closed() {
        return () -> subscribers.remove(outbox);
      }
    };
  }

  @Override
  public void entries(long slot, int firstIndex, int lastIndex, byte[] bytes, int length) {
    if (!subscribers.isEmpty()) {
      var message =
          Encoded.of(
              ShredstreamProto.Entry.newBuilder()
                  .setSlot(slot)
                  .setEntries(UnsafeByteOperations.unsafeWrap(bytes, 0, length))
                  .build());
      subscribers.forEach(outbox -> outbox.send(message));
    }
  }

  @Override
  public void voided(long slot, int beforeIndex) {}

  @Override
  public void finished(long slot, Optional<Hash> blockId) {}

  @Override
  public void abandoned(long slot) {}

  int subscribers() {
    return subscribers.size();
  }
}
