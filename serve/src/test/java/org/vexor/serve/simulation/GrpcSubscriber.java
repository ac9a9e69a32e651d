package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.vexor.proto.CommitmentLevel;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.ShredstreamProto;
import org.vexor.proto.ShredstreamProxyGrpc;
import org.vexor.proto.SlotStatus;
import org.vexor.proto.SubscribeDeshredRequest;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterDeshredTransactions;
import org.vexor.proto.SubscribeRequestFilterSlots;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.proto.SubscribeUpdateDeshred;
import org.vexor.proto.SubscribeUpdateSlot;
import org.vexor.serve.stream.SimulatedStreams;
import org.vexor.serve.stream.grpc.Encoded;
import org.vexor.solana.Signature;
import org.vexor.turbine.store.ChainEntry;

/// A simulated client of one of the gRPC streams. It calls the stream's handler directly, without a
/// transport.
final class GrpcSubscriber implements SimulatedClient {
  enum Kind {
    /// `Subscribe` at commitment `FINALIZED`; resumes with `from_slot` after a reconnect.
    FINALIZED,
    /// `Subscribe` at commitment `PROCESSED`; resumes with `from_slot` after a reconnect.
    RESUMING,
    /// `Subscribe` at commitment `PROCESSED`; receives only what arrives while it is connected.
    LIVE,

    /// `SubscribeDeshred`, which delivers transactions before they are executed.
    DESHRED,

    /// ShredStream's `SubscribeEntries`, which delivers unfiltered entries and no slot statuses.
    ENTRIES
  }

  private static final Pattern GAP_MESSAGE = Pattern.compile("gap in slots (\\d+) to (\\d+)");

  private final Kind kind;
  private final ReceivedData receivedData;
  private @Nullable Call call;

  GrpcSubscriber(Kind kind, ScriptedChain chain, Consumer<ChainEntry.Gap> checkUnavoidable) {
    this.kind = kind;
    receivedData = new ReceivedData(kind.name(), chain, kind != Kind.ENTRIES, checkUnavoidable);
  }

  private boolean resumesAfterReconnect() {
    return kind == Kind.FINALIZED || kind == Kind.RESUMING;
  }

  @Override
  public boolean isConnected() {
    return call != null;
  }

  @Override
  @SuppressWarnings("unchecked") // the stream service registers every handler with these types
  public void connect(SimulatedStreams streams, long slot) {
    receivedData.onConnected(resumesAfterReconnect() ? receivedData.nextSlot() : slot + 1);
    var newCall = new Call();
    call = newCall;
    var handler = (ServerCallHandler<Supplier<?>, Encoded>) streams.handler(method());
    ServerCall.Listener<Supplier<?>> listener = handler.startCall(newCall, new Metadata());
    newCall.listener = listener;
    streams.runBlocking(() -> listener.onMessage(this::request));
  }

  private MethodDescriptor<?, ?> method() {
    return switch (kind) {
      case DESHRED -> GeyserGrpc.getSubscribeDeshredMethod();
      case ENTRIES -> ShredstreamProxyGrpc.getSubscribeEntriesMethod();
      default -> GeyserGrpc.getSubscribeMethod();
    };
  }

  private Object request() {
    String watchedAccount = ScriptedChain.WATCHED.toString();
    var slotsFilter = SubscribeRequestFilterSlots.getDefaultInstance();
    if (kind == Kind.ENTRIES) {
      return ShredstreamProto.SubscribeEntriesRequest.getDefaultInstance();
    }
    if (kind == Kind.DESHRED) {
      return SubscribeDeshredRequest.newBuilder()
          .putSlots("s", slotsFilter)
          .putDeshredTransactions(
              "t",
              SubscribeRequestFilterDeshredTransactions.newBuilder()
                  .addAccountInclude(watchedAccount)
                  .build())
          .build();
    }
    var request =
        SubscribeRequest.newBuilder()
            .putSlots("s", slotsFilter)
            .putTransactions(
                "t",
                SubscribeRequestFilterTransactions.newBuilder()
                    .addAccountInclude(watchedAccount)
                    .build())
            .setCommitment(
                kind == Kind.FINALIZED ? CommitmentLevel.FINALIZED : CommitmentLevel.PROCESSED);
    return (resumesAfterReconnect() ? request.setFromSlot(receivedData.nextSlot()) : request)
        .build();
  }

  @Override
  public void disconnect() {
    if (call != null) {
      call.isCancelled = true;
      call.listener.onCancel();
      call = null;
    }
  }

  @Override
  public void step(boolean isStalled) {
    Call currentCall = call;
    if (currentCall == null) {
      return;
    }
    boolean hasStallEnded = currentCall.isStalled && !isStalled;
    currentCall.isStalled = isStalled;
    if (hasStallEnded) {
      currentCall.listener.onReady();
    }
    if (currentCall.status != null) {
      onCallEnded(currentCall.status);
      disconnect();
    }
  }

  private void onCallEnded(Status status) {
    Matcher gap = GAP_MESSAGE.matcher(String.valueOf(status.getDescription()));
    boolean isExpected =
        gap.find()
            || (status.getCode() == Status.Code.FAILED_PRECONDITION && kind == Kind.FINALIZED);
    assertTrue(isExpected, () -> kind + " ended with the unexpected status " + status);
    if (status.getCode() == Status.Code.OUT_OF_RANGE) {
      recordGap(gap);
      receivedData.skipTo(Long.parseLong(gap.group(2)) + 1);
    }
  }

  private void recordGap(Matcher range) {
    receivedData.onGap(Long.parseLong(range.group(1)), Long.parseLong(range.group(2)));
  }

  private void receive(byte[] message) throws InvalidProtocolBufferException {
    switch (kind) {
      case ENTRIES -> {
        var entry = ShredstreamProto.Entry.parseFrom(message);
        ReceivedData.signatures(entry.getEntries().toByteArray())
            .forEach(signature -> receivedData.add(entry.getSlot(), signature));
      }
      case DESHRED -> {
        var update = SubscribeUpdateDeshred.parseFrom(message);
        var transaction = update.getDeshredTransaction();
        recordTransaction(transaction.getSlot(), transaction.getTransaction().getSignature());
        onSlotUpdate(update.getSlot());
      }
      default -> {
        var update = SubscribeUpdate.parseFrom(message);
        var transaction = update.getTransaction();
        recordTransaction(transaction.getSlot(), transaction.getTransaction().getSignature());
        onSlotUpdate(update.getSlot());
      }
    }
  }

  private void recordTransaction(long slot, ByteString signature) {
    if (!signature.isEmpty()) {
      receivedData.add(slot, Signature.of(signature.toByteArray()));
    }
  }

  private void onSlotUpdate(SubscribeUpdateSlot update) {
    Matcher gap = GAP_MESSAGE.matcher(update.getDeadError());
    if (gap.find()) {
      recordGap(gap);
    } else if (update.getStatus() == SlotStatus.SLOT_DEAD) {
      receivedData.discard(update.getSlot());
    } else if (update.getStatus() == SlotStatus.SLOT_FINALIZED) {
      receivedData.onFinalized(update.getSlot());
    }
  }

  @Override
  public void checkCaughtUp(long slot) {
    if (kind == Kind.ENTRIES) {
      receivedData.checkAllTransactionsReceivedBefore(slot);
    } else {
      receivedData.checkNoUnreportedGapBefore(slot);
    }
  }

  private final class Call extends ServerCall<Supplier<?>, Encoded> {
    ServerCall.Listener<Supplier<?>> listener = new ServerCall.Listener<>() {};
    @Nullable Status status;
    boolean isStalled;
    boolean isCancelled;

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(Encoded message) {
      try {
        if (!isCancelled) {
          receive(message.toByteArray());
        }
      } catch (InvalidProtocolBufferException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public void close(Status finalStatus, Metadata trailers) {
      status = finalStatus;
    }

    @Override
    public boolean isReady() {
      return !isStalled;
    }

    @Override
    public boolean isCancelled() {
      return isCancelled;
    }

    @Override
    @SuppressWarnings("unchecked") // only the method's name is read
    public MethodDescriptor<Supplier<?>, Encoded> getMethodDescriptor() {
      return (MethodDescriptor<Supplier<?>, Encoded>) method();
    }
  }
}
