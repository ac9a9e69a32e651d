package org.vexor.serve.stream;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.vexor.proto.ShredstreamProto;
import org.vexor.proto.ShredstreamProxyGrpc;
import org.vexor.serve.stream.access.Disconnect;
import org.vexor.serve.stream.grpc.Encoded;
import org.vexor.serve.stream.grpc.Outbox;
import org.vexor.serve.stream.grpc.StreamingCalls;
import org.vexor.serve.stream.grpc.Subscription;
import org.vexor.serve.stream.history.EventDispatcher;
import org.vexor.serve.stream.history.EventHistory;
import org.vexor.serve.stream.history.Output;
import org.vexor.turbine.entries.StreamEvent;

/// Serves `SubscribeEntries` of Jito's ShredStream gRPC protocol. Each entry is sent as soon as it
/// can be read, even before earlier batches of its block. The protocol has no message for a
/// retracted batch or the end of a slot, so these are not reported. It has none for a gap either,
/// so by default a gap ends the calls that it affects.
final class ShredstreamOutput implements Output<ShredstreamOutput.Call> {
  private final EventDispatcher<Call> feed;
  private final boolean ignoresGaps;
  private final Set<Call> calls = ConcurrentHashMap.newKeySet();

  ShredstreamOutput(EventHistory history, boolean ignoresGaps) {
    this.ignoresGaps = ignoresGaps;
    feed = history.feed(this);
  }

  /// Returns the gRPC service definition, whose calls this feed handles.
  ServerServiceDefinition bind(StreamingCalls streamingCalls) {
    return streamingCalls.bind(
        ShredstreamProxyGrpc.bindService(new ShredstreamProxyGrpc.AsyncService() {}),
        ShredstreamProxyGrpc.getSubscribeEntriesMethod(),
        (outbox, _) -> new Call(outbox));
  }

  /// One `SubscribeEntries` call.
  final class Call implements Subscription<ShredstreamProto.SubscribeEntriesRequest> {
    private final Outbox outbox;

    private Call(Outbox outbox) {
      this.outbox = outbox;
      outbox.onRoom(feed::wake);
    }

    @Override
    public Runnable onRequest(ShredstreamProto.SubscribeEntriesRequest request) {
      return () -> {
        if (calls.add(this)) {
          feed.start(this);
        }
      };
    }

    @Override
    public Runnable closed() {
      return () -> {
        calls.remove(this);
        feed.stop(this);
      };
    }

    @Override
    public long lagSlots() {
      return feed.lagSlots(this);
    }
  }

  @Override
  public boolean isOrdered() {
    return false;
  }

  @Override
  public boolean takesPieces() {
    return true;
  }

  @Override
  public boolean hasRoom(Call call) {
    return call.outbox.hasRoom();
  }

  @Override
  public boolean isLowPriority(Call call) {
    return call.outbox.permit().isLowPriority();
  }

  @Override
  public void deliver(List<Call> recipients, StreamEvent event) {
    if (event instanceof StreamEvent.Batch batch) {
      var message =
          Encoded.of(
              ShredstreamProto.Entry.newBuilder()
                  .setSlot(batch.slot())
                  .setEntries(UnsafeByteOperations.unsafeWrap(batch.bytes()))
                  .build());
      for (Call call : recipients) {
        call.outbox.add(message, batch.receivedNs());
        call.outbox.flush();
      }
    } else if (!ignoresGaps && event instanceof StreamEvent.Gap(var gap, boolean _)) {
      for (Call call : recipients) {
        if (feed.isAffected(call, gap)) {
          call.outbox.end(Disconnect.GAP, Status.UNAVAILABLE.withDescription(gap.describe()));
        }
      }
    }
  }

  @Override
  public boolean onLagged(Call call) {
    if (!ignoresGaps) {
      call.outbox.abortLagged();
    }
    return !ignoresGaps;
  }

  @Override
  public void failed(Call call, String reason) {
    call.outbox.end(Disconnect.UNAVAILABLE, Status.UNAVAILABLE.withDescription(reason));
  }

  int subscriberCount() {
    return calls.size();
  }
}
