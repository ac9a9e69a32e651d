package org.vexor.serve.stream.geyser;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.vexor.proto.SlotStatus;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.proto.SubscribeUpdateEntry;
import org.vexor.proto.SubscribeUpdateEntryUpdateParent;
import org.vexor.proto.SubscribeUpdateSlot;
import org.vexor.serve.stream.history.LiveBlocks;
import org.vexor.serve.stream.history.StreamBlock;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent.Footer;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.solana.entry.EntryBatchReader;

/// Sends the updates of `Subscribe`, the same way for live and replayed blocks.
final class BlockUpdates {
  private static final int MAX_BLOCKHASHES = 1_024;

  private final LiveBlocks live;
  private final TransactionRouter router;
  private final EntryBatchReader reader = new EntryBatchReader();
  private final LinkedHashMap<Long, Hash> blockhashes = new LinkedHashMap<>();

  BlockUpdates(LiveBlocks live, TransactionRouter router) {
    this.live = live;
    this.router = router;
  }

  static SubscribeUpdate.Builder update() {
    return SubscribeUpdate.newBuilder().setCreatedAt(Updates.now());
  }

  void started(List<Subscriber> audience, StreamBlock block) {
    var status = SlotStatus.SLOT_FIRST_SHRED_RECEIVED;
    send(audience, status, () -> update().setSlot(Updates.slot(block.slot(), status)));
    createdBank(audience, block);
  }

  private void createdBank(List<Subscriber> audience, StreamBlock block) {
    var status = SlotStatus.SLOT_CREATED_BANK;
    send(
        audience,
        status,
        () -> update().setSlot(ofBank(block.slot(), status).setParent(block.parent())));
  }

  void batch(
      List<Subscriber> audience, StreamBlock block, StreamBlock.Batch batch, boolean mayDefer) {
    var position =
        new Position(
            block.slot(), live.bankId(block.slot()), batch.firstShred(), batch.lastShred());
    router.route(
        audience,
        position,
        batch.firstTransaction(),
        batch.bytes(),
        batch.bytes().length,
        mayDefer);
    List<Subscriber> readers = select(audience, Filters.Topic.ENTRY);
    int index = batch.firstEntry();
    int transactions = batch.firstTransaction();
    var _ = reader.wrap(batch.bytes(), 0, batch.bytes().length);
    while (!readers.isEmpty() && reader.nextEntry()) {
      var entry =
          SubscribeUpdateEntry.newBuilder()
              .setSlot(block.slot())
              .setBankId(position.bankId())
              .setIndex(index++)
              .setNumHashes(reader.numHashes())
              .setHash(ByteString.copyFrom(batch.bytes(), reader.hashOffset(), Hash.LENGTH))
              .setExecutedTransactionCount(reader.transactionCount())
              .setStartingTransactionIndex(transactions);
      transactions += reader.transactionCount();
      send(readers, Filters.Topic.ENTRY, () -> update().setEntry(entry));
    }
  }

  void parentUpdated(
      List<Subscriber> audience, StreamBlock block, UpdateParent parent, long clearedBankId) {
    dead(audience, block.slot(), clearedBankId, Updates.parentUpdated(block.voidBefore()));
    var message =
        SubscribeUpdateEntryUpdateParent.newBuilder()
            .setSlot(block.slot())
            .setClearedBankId(clearedBankId)
            .setParentSlot(parent.parentSlot())
            .setParentBlockId(Updates.bytes(parent.parentBlockId()));
    send(audience, Filters.Topic.UPDATE_PARENT, () -> update().setEntryUpdateParent(message));
    createdBank(audience, block);
  }

  void completed(List<Subscriber> audience, StreamBlock block) {
    long slot = block.slot();
    long bankId = live.bankId(slot);
    blockhashes.putLast(slot, block.blockhash());
    if (blockhashes.size() > MAX_BLOCKHASHES) {
      blockhashes.pollFirstEntry();
    }
    if (block.footer().isPresent()) {
      Footer footer = block.footer().get();
      for (var topic : List.of(Filters.Topic.FOOTER, Filters.Topic.FOOTER_WITH_CERTIFICATES)) {
        seal(
            audience,
            slot,
            topic,
            () ->
                update()
                    .setBlockFooter(
                        Updates.footer(slot, bankId, footer, topic != Filters.Topic.FOOTER)));
      }
    }
    seal(
        audience,
        slot,
        Filters.Topic.BLOCK_META,
        () ->
            update()
                .setBlockMeta(
                    Updates.meta(block, bankId)
                        .setParentBlockhash(
                            Objects.toString(blockhashes.get(block.parent()), ""))));
    seal(audience, Updates.slot(slot, SlotStatus.SLOT_COMPLETED).setParent(block.parent()));
    if (block.isValid()) {
      seal(audience, ofBank(slot, SlotStatus.SLOT_PROCESSED).setParent(block.parent()));
    }
  }

  /// Alpenglow reaches both commitments in one step.
  void finalized(List<Subscriber> audience, long slot, @Nullable StreamBlock block) {
    for (SlotStatus status : List.of(SlotStatus.SLOT_CONFIRMED, SlotStatus.SLOT_FINALIZED)) {
      seal(
          audience,
          block == null ? ofBank(slot, status) : ofBank(slot, status).setParent(block.parent()));
    }
  }

  void dead(List<Subscriber> audience, long slot, long bankId, String reason) {
    var status = SlotStatus.SLOT_DEAD;
    send(
        audience,
        status,
        () -> update().setSlot(Updates.slot(slot, status).setBankId(bankId).setDeadError(reason)));
  }

  private SubscribeUpdateSlot.Builder ofBank(long slot, SlotStatus status) {
    return Updates.slot(slot, status).setBankId(live.bankId(slot));
  }

  private static List<Subscriber> select(List<Subscriber> audience, Enum<?> topic) {
    List<Subscriber> readers = new ArrayList<>();
    for (Subscriber subscriber : audience) {
      if (subscriber.filters.names(topic) != null) {
        readers.add(subscriber);
      }
    }
    return readers;
  }

  private static void send(
      List<Subscriber> audience, Enum<?> topic, Supplier<SubscribeUpdate.Builder> update) {
    List<Subscriber> readers = select(audience, topic);
    if (!readers.isEmpty()) {
      byte[] body = update.get().build().toByteArray();
      readers.forEach(reader -> reader.send(topic, body));
    }
  }

  private static void seal(List<Subscriber> audience, SubscribeUpdateSlot.Builder status) {
    seal(audience, status.getSlot(), status.getStatus(), () -> update().setSlot(status));
  }

  /// Sends an update that must follow the block's transactions.
  private static void seal(
      List<Subscriber> audience,
      long slot,
      Enum<?> topic,
      Supplier<SubscribeUpdate.Builder> update) {
    List<Subscriber> readers = select(audience, topic);
    if (!readers.isEmpty()) {
      byte[] body = update.get().build().toByteArray();
      readers.forEach(reader -> reader.afterTransactions(slot, () -> reader.send(topic, body)));
    }
  }
}
