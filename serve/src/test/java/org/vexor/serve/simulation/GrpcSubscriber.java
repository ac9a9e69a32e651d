package org.vexor.serve.simulation;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.vexor.proto.CommitmentLevel;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.ShredstreamProto;
import org.vexor.proto.ShredstreamProxyGrpc;
import org.vexor.proto.SubscribeDeshredRequest;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterBlocks;
import org.vexor.proto.SubscribeRequestFilterBlocksMeta;
import org.vexor.proto.SubscribeRequestFilterDeshredTransactions;
import org.vexor.proto.SubscribeRequestFilterEntry;
import org.vexor.proto.SubscribeRequestFilterSlots;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.proto.SubscribeRequestPing;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.proto.SubscribeUpdateDeshred;
import org.vexor.proto.SubscribeUpdateSlot;
import org.vexor.serve.simulation.ReceivedData.Order;
import org.vexor.solana.Signature;

/// A client of one of the gRPC streams, written from docs/streams.md.
final class GrpcSubscriber implements SimulatedClient {
  /// The subscriptions. Those that need a ledger resume with `from_slot` after a reconnection; the
  /// others receive only what arrives while they are connected.
  enum Kind {
    /// `Subscribe` at `FINALIZED`, with an account filter.
    FINALIZED(Order.CHAIN, true, true),
    /// `Subscribe` at `FINALIZED` without a `slots` filter; it commits at each block meta.
    INDEXER(Order.CHAIN, false, true),
    /// `Subscribe` at `PROCESSED`, with an account filter and `include_update_parent`.
    RESUMING(Order.BLOCK, true, true),
    /// `Subscribe` at `PROCESSED`, with a `blocks` filter that selects by account.
    BLOCKS(Order.BLOCK, true, true),
    /// `Subscribe` at `PROCESSED`, with a `blocks` filter that selects everything.
    ALL_BLOCKS(Order.BLOCK, false, true),
    /// `Subscribe` whose filter and commitment change during the call.
    CHANGING(Order.BLOCK, true, true),
    /// `Subscribe` at `PROCESSED`, with an account filter.
    LIVE(Order.BLOCK, true, false),
    /// `Subscribe` at `PROCESSED` with only a `transactions` filter.
    TRANSACTIONS_ONLY(Order.BLOCK, false, false),
    /// `SubscribeDeshred`, with an account filter and `include_update_parent`.
    DESHRED(Order.ARRIVAL, true, false),
    /// ShredStream's `SubscribeEntries`, which has neither filters nor slot statuses.
    ENTRIES(Order.ARRIVAL, false, false);

    private final Order order;
    private final boolean isFiltered;
    final boolean needsLedger;

    Kind(Order order, boolean isFiltered, boolean needsLedger) {
      this.order = order;
      this.isFiltered = isFiltered;
      this.needsLedger = needsLedger;
    }
  }

  private static final Pattern GAP_MESSAGE = Pattern.compile("gap in slots (\\d+) to (\\d+)");

  private final Kind kind;
  private final NodeObserver node;
  private final ReceivedData data;
  private StreamTransport.@Nullable Call call;

  // The latest request. It has taken effect when its pong arrives, or an update with the name of
  // one of its filters.
  private Order order;
  private boolean isFiltered;
  private boolean isRequestPending;
  private int changeCount;

  /// The cluster's slot when the current call began.
  private long connectionSlot;

  private boolean hasStalled;

  GrpcSubscriber(Kind kind, NodeObserver node) {
    this.kind = kind;
    this.node = node;
    order = kind.order;
    isFiltered = kind.isFiltered;
    data =
        new ReceivedData(
            kind.name(),
            node.chain,
            order,
            isFiltered,
            order == ReceivedData.Order.CHAIN ? node::mayLackFinalized : node::mayLack);
  }

  @Override
  public boolean isConnected() {
    return call != null;
  }

  @Override
  public void connect(StreamTransport transport) {
    connectionSlot = node.clusterSlot();
    hasStalled = false;
    data.onRequestChanged(order, isFiltered, -1);
    if (kind.needsLedger) {
      data.resumeAt(data.nextSlot());
    } else {
      data.joinAt(connectionSlot + 1);
    }
    isRequestPending = true;
    call = transport.call(method(), this::receive);
    call.send(request(kind.needsLedger));
  }

  /// Disconnects, so that the next call replays the chain from its first slot.
  void rewind() {
    disconnect();
    data.resumeAt(ScriptedChain.FIRST_SLOT);
  }

  /// Changes the request of the open call, unless the previous change has not taken effect yet.
  void changeRequest(boolean isFinalizedOnly, boolean hasAccountFilter) {
    if (call != null && !isRequestPending) {
      order = isFinalizedOnly ? Order.CHAIN : Order.BLOCK;
      isFiltered = hasAccountFilter;
      isRequestPending = true;
      changeCount++;
      call.send(((SubscribeRequest) request(false)).toBuilder().clearPing().build());
    }
  }

  private MethodDescriptor<?, ?> method() {
    return switch (kind) {
      case DESHRED -> GeyserGrpc.getSubscribeDeshredMethod();
      case ENTRIES -> ShredstreamProxyGrpc.getSubscribeEntriesMethod();
      default -> GeyserGrpc.getSubscribeMethod();
    };
  }

  private Message request(boolean hasFromSlot) {
    String watched = ScriptedChain.WATCHED.toString();
    var slots = SubscribeRequestFilterSlots.getDefaultInstance();
    var ping = SubscribeRequestPing.getDefaultInstance();
    if (kind == Kind.ENTRIES) {
      return ShredstreamProto.SubscribeEntriesRequest.getDefaultInstance();
    }
    if (kind == Kind.DESHRED) {
      var transactions =
          SubscribeRequestFilterDeshredTransactions.newBuilder()
              .addAccountInclude(watched)
              .setIncludeUpdateParent(true);
      return SubscribeDeshredRequest.newBuilder()
          .setPing(ping)
          .putSlots("s", slots)
          .putDeshredTransactions("t", transactions.build())
          .build();
    }
    var transactions = SubscribeRequestFilterTransactions.newBuilder();
    var request =
        SubscribeRequest.newBuilder()
            .setPing(ping)
            .putTransactions(
                "t" + changeCount,
                (isFiltered ? transactions.addAccountInclude(watched) : transactions).build())
            .setCommitment(
                order == Order.CHAIN ? CommitmentLevel.FINALIZED : CommitmentLevel.PROCESSED);
    switch (kind) {
      case TRANSACTIONS_ONLY -> {}
      case BLOCKS, ALL_BLOCKS ->
          request
              .clearTransactions()
              .putSlots("s", slots)
              .putBlocks(
                  "b",
                  SubscribeRequestFilterBlocks.newBuilder()
                      .addAllAccountInclude(isFiltered ? List.of(watched) : List.of())
                      .build());
      case INDEXER ->
          request.putBlocksMeta("b", SubscribeRequestFilterBlocksMeta.getDefaultInstance());
      case RESUMING ->
          request
              .putSlots("s", slots)
              .putEntry(
                  "e",
                  SubscribeRequestFilterEntry.newBuilder().setIncludeUpdateParent(true).build());
      default -> request.putSlots("s" + changeCount, slots);
    }
    return (hasFromSlot ? request.setFromSlot(data.nextSlot()) : request).build();
  }

  @Override
  public void disconnect() {
    if (call != null) {
      call.close();
      call = null;
    }
  }

  @Override
  public void step(boolean isStalled) {
    hasStalled |= isStalled;
    if (!kind.needsLedger) {
      long firstSlot = node.firstSlotOfRun();
      data.ignoreSlotsBefore(firstSlot == Long.MAX_VALUE ? node.nextSlot() : firstSlot);
    }
    if (call != null) {
      call.poll(isStalled).ifPresent(this::onCallEnded);
    }
  }

  private void onCallEnded(Status status) {
    data.note(status.getCode() + " " + status.getDescription());
    Matcher gap = GAP_MESSAGE.matcher(String.valueOf(status.getDescription()));
    boolean hasGap = gap.find();
    if (hasGap) {
      onGap(gap);
    }
    boolean isExpected =
        switch (status.getCode()) {
          case OUT_OF_RANGE -> hasGap && kind.needsLedger;
          case UNAVAILABLE -> hasGap || node.hadReadErrorsSince(connectionSlot);
          case FAILED_PRECONDITION -> kind == Kind.CHANGING || order == Order.CHAIN;
          // A call with an account filter also falls behind while it waits for lookup tables.
          case RESOURCE_EXHAUSTED -> !node.hasLedger() && (hasStalled || isFiltered);
          default -> false;
        };
    data.check(isExpected, () -> "the call ended without cause");
    if (status.getCode() == Status.Code.OUT_OF_RANGE) {
      data.skipTo(Long.parseLong(gap.group(2)) + 1);
    }
    disconnect();
  }

  private void onGap(Matcher range) {
    data.onGap(Long.parseLong(range.group(1)), Long.parseLong(range.group(2)));
  }

  private void receive(byte[] message) {
    try {
      switch (kind) {
        case ENTRIES -> receive(ShredstreamProto.Entry.parseFrom(message));
        case DESHRED -> receive(SubscribeUpdateDeshred.parseFrom(message));
        default -> receive(SubscribeUpdate.parseFrom(message));
      }
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private void receive(ShredstreamProto.Entry entry) {
    ReceivedData.signatures(entry.getEntries().toByteArray())
        .forEach(signature -> add(entry.getSlot(), signature, 0));
  }

  private void receive(SubscribeUpdateDeshred update) {
    if (update.hasDeshredTransaction()) {
      var transaction = update.getDeshredTransaction().getTransaction();
      add(
          update.getDeshredTransaction().getSlot(),
          signature(transaction.getSignature()),
          transaction.getCompletedDataSetStartingShredIndex());
    } else if (update.hasDeshredUpdateParent()) {
      var change = update.getDeshredUpdateParent();
      data.discardBefore(change.getSlot(), change.getUpdateParentFecSetIndex());
    } else if (update.hasSlot()) {
      receive(update.getSlot());
    }
  }

  private void receive(SubscribeUpdate update) {
    List<String> names = update.getFiltersList();
    if (isRequestPending
        && (update.hasPong()
            || names.contains("s" + changeCount)
            || names.contains("t" + changeCount))) {
      isRequestPending = false;
      data.onRequestChanged(order, isFiltered, node.clusterSlot());
    }
    if (update.hasTransaction()) {
      var transaction = update.getTransaction().getTransaction();
      add(
          update.getTransaction().getSlot(),
          signature(transaction.getSignature()),
          transaction.getIndex());
    } else if ((kind == Kind.BLOCKS || kind == Kind.ALL_BLOCKS) && update.hasBlock()) {
      long slot = update.getBlock().getSlot();
      for (var transaction : update.getBlock().getTransactionsList()) {
        add(slot, signature(transaction.getSignature()), transaction.getIndex());
      }
      data.onComplete(slot);
    } else if (update.hasEntryUpdateParent()) {
      data.discard(update.getEntryUpdateParent().getSlot());
    } else if (update.hasBlockMeta()) {
      data.onFinalized(update.getBlockMeta().getSlot());
    } else if (update.hasSlot()) {
      receive(update.getSlot());
    }
  }

  private void receive(SubscribeUpdateSlot update) {
    switch (update.getStatus()) {
      case SLOT_DEAD -> onDead(update);
      case SLOT_COMPLETED, SLOT_PROCESSED -> data.onComplete(update.getSlot());
      case SLOT_FINALIZED -> data.onFinalized(update.getSlot());
      default -> {}
    }
  }

  private void onDead(SubscribeUpdateSlot update) {
    Matcher gap = GAP_MESSAGE.matcher(update.getDeadError());
    if (gap.find()) {
      onGap(gap);
    } else {
      data.check(
          (kind != Kind.DESHRED && kind != Kind.RESUMING)
              || !update.getDeadError().contains("another parent"),
          () -> "SLOT_DEAD for a change of parent, despite include_update_parent");
      data.discard(update.getSlot());
    }
  }

  private static Signature signature(ByteString bytes) {
    return Signature.of(bytes.toByteArray());
  }

  private void add(long slot, Signature signature, long position) {
    data.add(slot, signature, position);
    // A consumer is a position in one log, so a block follows all that the node had finalized
    // before the block was produced.
    if (!hasStatuses() && slot <= ScriptedChain.LAST_SLOT) {
      long finalizedBefore = node.nextSlotBefore(slot);
      data.settleWithoutStatuses(finalizedBefore);
      data.check(
          data.firstMissingSlot(finalizedBefore).isEmpty(),
          () -> "the call continues without slot " + data.nextSlot());
    }
  }

  private boolean hasStatuses() {
    return kind != Kind.ENTRIES && kind != Kind.TRANSACTIONS_ONLY;
  }

  @Override
  public Optional<String> backlog(long slot) {
    if (!hasStatuses()) {
      data.settleWithoutStatuses(slot);
    }
    return data.backlog(slot);
  }
}
