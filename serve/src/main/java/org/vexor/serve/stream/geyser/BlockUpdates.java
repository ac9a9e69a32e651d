package org.vexor.serve.stream.geyser;

import com.google.common.base.Suppliers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.vexor.proto.SlotStatus;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.proto.SubscribeUpdateBlockMeta;
import org.vexor.proto.SubscribeUpdateEntryUpdateParent;
import org.vexor.proto.SubscribeUpdateSlot;
import org.vexor.serve.stream.grpc.Encoded;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent.Footer;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.turbine.entries.StreamEvent;

/// Converts stream events to the updates of Yellowstone's `Subscribe` call, and adds each update to
/// the outboxes of the subscribers whose filters select it.
///
/// A topic is a kind of update: a [Filters.Topic] or a [SlotStatus]. A bank ID distinguishes the
/// versions of a slot's block, since a block can be replaced or change its parent.
final class BlockUpdates {
  private final TransactionRouter router;
  private final WholeBlocks wholeBlocks;
  private final BlockHeights heights;
  private final EntryBatchReader reader = new EntryBatchReader();
  private final Blockhashes blockhashes = new Blockhashes();

  BlockUpdates(TransactionRouter router, WholeBlocks wholeBlocks, BlockHeights heights) {
    this.wholeBlocks = wholeBlocks;
    this.heights = heights;
    this.router = router;
  }

  /// Returns a builder for an update whose creation time is now.
  static SubscribeUpdate.Builder update() {
    return SubscribeUpdate.newBuilder().setCreatedAt(Updates.now());
  }

  /// Adds the updates for an event to the outboxes of `subscribers`.
  void addUpdates(List<Subscriber> subscribers, StreamEvent event) {
    switch (event) {
      case StreamEvent.Started(long slot, long bankId, long parent) -> {
        subscribers.forEach(subscriber -> subscriber.openBlocks.remove(slot, slot));
        var status = SlotStatus.SLOT_FIRST_SHRED_RECEIVED;
        send(subscribers, status, () -> update().setSlot(Updates.slot(slot, status)));
        sendCreatedBank(subscribers, slot, bankId, parent);
      }
      case StreamEvent.Batch batch -> sendBatch(subscribers, batch);
      case StreamEvent.ParentUpdated update -> sendParentUpdated(subscribers, update);
      case StreamEvent.Completed block ->
          sendCompleted(wholeBlocks.send(subscribers, block, () -> meta(block)), block);
      case StreamEvent.Finalized block -> sendFinalized(subscribers, block);
      case StreamEvent.Dead dead -> {
        blockhashes.onDead(dead.slot());
        retract(subscribers, dead.slot());
        sendDead(subscribers, dead.slot(), dead.bankId(), dead.reason());
      }
      case StreamEvent.Gap _, StreamEvent.Evicted _ -> {}
    }
  }

  private static void sendCreatedBank(
      List<Subscriber> subscribers, long slot, long bankId, long parent) {
    var status = SlotStatus.SLOT_CREATED_BANK;
    Supplier<SubscribeUpdate.Builder> update =
        () -> update().setSlot(slotUpdate(slot, bankId, parent, status));
    send(subscribers, status, update);
    for (Subscriber subscriber : subscribers) {
      if (subscriber.autoReconnect.onBankCreated(slot)
          && subscriber.filters.names(status) == null) {
        subscriber.outbox.add(Encoded.of(update.get().build()));
      }
    }
  }

  private void sendBatch(List<Subscriber> subscribers, StreamEvent.Batch batch) {
    router.route(subscribers, batch);
    List<Subscriber> recipients = subscribersOf(subscribers, Filters.Topic.ENTRY);
    if (!recipients.isEmpty()) {
      Updates.forEachEntry(
          reader,
          batch,
          entry -> send(recipients, Filters.Topic.ENTRY, () -> update().setEntry(entry)));
    }
    wholeBlocks.addBatch(subscribers, batch);
  }

  private void sendParentUpdated(List<Subscriber> subscribers, StreamEvent.ParentUpdated event) {
    long slot = event.slot();
    retract(subscribers, slot);
    sendDead(
        subscribers.stream().filter(subscriber -> !subscriber.wantsUpdateParent()).toList(),
        slot,
        event.clearedBankId(),
        Updates.parentUpdatedReason(event.firstShred()));
    var message =
        SubscribeUpdateEntryUpdateParent.newBuilder()
            .setSlot(slot)
            .setClearedBankId(event.clearedBankId())
            .setParentSlot(event.marker().parentSlot())
            .setParentBlockId(Updates.bytes(event.marker().parentBlockId()));
    send(subscribers, Filters.Topic.UPDATE_PARENT, () -> update().setEntryUpdateParent(message));
    sendCreatedBank(subscribers, slot, event.bankId(), event.parent());
  }

  /// Sends the updates that clients take as the end of a block, so they follow its `block` update.
  private void sendCompleted(List<Subscriber> subscribers, StreamEvent.Completed block) {
    long slot = block.slot();
    long bankId = block.bankId();
    blockhashes.add(block);
    if (block.footer().isPresent()) {
      Footer footer = block.footer().get();
      for (var topic : List.of(Filters.Topic.FOOTER, Filters.Topic.FOOTER_WITH_CERTIFICATES)) {
        sendAfterTransactions(
            subscribers,
            slot,
            topic,
            () ->
                update()
                    .setBlockFooter(
                        Updates.footer(slot, bankId, footer, topic != Filters.Topic.FOOTER)));
      }
    }
    sendAfterTransactions(
        subscribers, Updates.slot(slot, SlotStatus.SLOT_COMPLETED).setParent(block.parent()));
    sendProcessed(subscribers, block);
  }

  /// Sends the block's meta and `SLOT_PROCESSED` in the order of the chain. That order is also kept
  /// for the subscribers without such filters, which may add one later.
  private void sendProcessed(List<Subscriber> subscribers, StreamEvent.Completed block) {
    long slot = block.slot();
    var status = SlotStatus.SLOT_PROCESSED;
    Supplier<Encoded.Body> meta =
        Suppliers.memoize(() -> Updates.body(update().setBlockMeta(meta(block))));
    Supplier<Encoded.Body> processed =
        Suppliers.memoize(
            () ->
                Updates.body(
                    update().setSlot(slotUpdate(slot, block.bankId(), block.parent(), status))));
    for (Subscriber subscriber : subscribers) {
      Runnable send =
          () -> {
            if (subscriber.filters.names(Filters.Topic.BLOCK_META) != null) {
              subscriber.autoReconnect.onBlockMeta(slot);
              subscriber.send(Filters.Topic.BLOCK_META, meta.get());
            }
            if (block.isValid() && subscriber.filters.names(status) != null) {
              subscriber.send(status, processed.get());
            }
          };
      subscriber.afterTransactions(
          slot, /* isRetractable= */ true, () -> subscriber.blockOrder.add(block, send));
    }
  }

  private SubscribeUpdateBlockMeta meta(StreamEvent.Completed block) {
    SubscribeUpdateBlockMeta.Builder meta = Updates.meta(block);
    heights.height(block).ifPresent(height -> meta.getBlockHeightBuilder().setBlockHeight(height));
    return meta.setParentBlockhash(blockhashes.parentOf(block).map(Hash::toString).orElse(""))
        .build();
  }

  /// Sends both `SLOT_CONFIRMED` and `SLOT_FINALIZED`, because under Alpenglow a block reaches both
  /// commitment levels in one step.
  private static void sendFinalized(List<Subscriber> subscribers, StreamEvent.Finalized block) {
    for (Subscriber subscriber : subscribers) {
      subscriber.autoReconnect.onFinalized();
      subscriber.afterTransactions(
          block.slot(),
          /* isRetractable= */ false,
          () -> subscriber.blockOrder.onFinalized(block.slot()));
    }
    for (SlotStatus status : List.of(SlotStatus.SLOT_CONFIRMED, SlotStatus.SLOT_FINALIZED)) {
      sendAfterTransactions(
          subscribers, slotUpdate(block.slot(), block.bankId(), block.parent(), status));
    }
  }

  /// Cancels the updates of the slot's block that have not been sent yet.
  private void retract(List<Subscriber> subscribers, long slot) {
    router.retract(subscribers, slot, Integer.MAX_VALUE);
    for (Subscriber subscriber : subscribers) {
      subscriber.autoReconnect.onDead(slot);
      subscriber.blockOrder.onDead(slot);
      subscriber.openBlocks.remove(slot, slot);
    }
  }

  private static void sendDead(
      List<Subscriber> subscribers, long slot, long bankId, String reason) {
    var status = SlotStatus.SLOT_DEAD;
    send(
        subscribers,
        status,
        () -> update().setSlot(Updates.slot(slot, status).setBankId(bankId).setDeadError(reason)));
  }

  /// A slot status update with a bank ID.
  ///
  /// @param parent the parent slot; negative if it is unknown
  private static SubscribeUpdateSlot.Builder slotUpdate(
      long slot, long bankId, long parent, SlotStatus status) {
    SubscribeUpdateSlot.Builder update = Updates.slot(slot, status).setBankId(bankId);
    return parent < 0 ? update : update.setParent(parent);
  }

  /// Returns the subscribers that have a filter for `topic`.
  private static List<Subscriber> subscribersOf(List<Subscriber> subscribers, Enum<?> topic) {
    List<Subscriber> recipients = new ArrayList<>();
    for (Subscriber subscriber : subscribers) {
      if (subscriber.filters.names(topic) != null) {
        recipients.add(subscriber);
      }
    }
    return recipients;
  }

  private static void send(
      List<Subscriber> subscribers, Enum<?> topic, Supplier<SubscribeUpdate.Builder> update) {
    List<Subscriber> recipients = subscribersOf(subscribers, topic);
    if (!recipients.isEmpty()) {
      Encoded.Body body = Updates.body(update.get());
      recipients.forEach(recipient -> recipient.send(topic, body));
    }
  }

  private static void sendAfterTransactions(
      List<Subscriber> subscribers, SubscribeUpdateSlot.Builder status) {
    sendAfterTransactions(
        subscribers, status.getSlot(), status.getStatus(), () -> update().setSlot(status));
  }

  /// Sends an update once the transactions of `slot` and of earlier slots have been sent. Some of
  /// them may still be waiting for their address lookup tables.
  private static void sendAfterTransactions(
      List<Subscriber> subscribers,
      long slot,
      Enum<?> topic,
      Supplier<SubscribeUpdate.Builder> update) {
    List<Subscriber> recipients = subscribersOf(subscribers, topic);
    if (!recipients.isEmpty()) {
      Encoded.Body body = Updates.body(update.get());
      recipients.forEach(
          recipient ->
              recipient.afterTransactions(
                  slot, /* isRetractable= */ true, () -> recipient.send(topic, body)));
    }
  }
}
