package org.vexor.serve.stream.sse;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.vexor.serve.json.GapJson;
import org.vexor.serve.stream.history.History;
import org.vexor.serve.stream.history.ReplayOutput;
import org.vexor.serve.stream.history.Replays;
import org.vexor.serve.stream.history.StreamBlock;
import org.vexor.serve.stream.table.TransactionAccounts;
import org.vexor.solana.Base58;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.entries.EntryListener;
import org.vexor.turbine.store.ChainEntry;

/// Renders batches and statuses as JSON events. An event id is the slot to resume from.
final class SseFeed implements EntryListener, ReplayOutput<SseConnection> {
  final List<SseConnection> readers = new CopyOnWriteArrayList<>();
  final AtomicLong slowReaders = new AtomicLong();

  private final History history;
  private final Optional<Replays<SseConnection>> replays;
  private final EntryBatchReader reader = new EntryBatchReader();
  private final TransactionAccounts accounts = new TransactionAccounts();

  SseFeed(History history) {
    this.history = history;
    replays = history.replays(this);
  }

  void join(SseConnection connection, Optional<Long> fromSlot) {
    readers.add(connection);
    if (fromSlot.isPresent() && replays.isPresent()) {
      replays.get().start(connection, OptionalLong.of(fromSlot.get()), false);
      return;
    }
    connection.liveFrom = 0;
    fromSlot.ifPresent(
        first ->
            missing(
                connection,
                new ChainEntry.Gap(
                    first, Math.max(first, history.newestSlot()), ChainEntry.Reason.NOT_STORED)));
  }

  void leave(SseConnection connection) {
    readers.remove(connection);
    replays.ifPresent(all -> all.stop(connection));
  }

  void wake() {
    replays.ifPresent(Replays::wake);
  }

  void tick() {
    replays.ifPresent(Replays::tick);
  }

  private List<SseConnection> audience(long slot) {
    return readers.isEmpty()
        ? List.of()
        : readers.stream().filter(each -> slot >= each.liveFrom).toList();
  }

  @Override
  public void entries(long slot, int firstIndex, int lastIndex, byte[] bytes, int length) {
    batch(audience(slot), slot, firstIndex, lastIndex, bytes, length);
  }

  private void batch(
      List<SseConnection> audience, long slot, int first, int last, byte[] bytes, int length) {
    if (audience.isEmpty()) {
      return;
    }
    ObjectNode event = about(slot).put("first_shred", first).put("last_shred", last);
    ArrayNode transactions = event.putArray("transactions");
    var _ = reader.wrap(bytes, 0, length);
    while (reader.nextEntry()) {
      while (reader.nextTransaction()) {
        describe(reader.transaction(), transactions.addObject());
      }
    }
    send(audience, "entries", event, -1);
  }

  private void describe(TransactionView transaction, ObjectNode json) {
    if (transaction.signatureCount() > 0) {
      json.put(
          "signature",
          Base58.encode(transaction.bytes(), transaction.signatureOffset(0), Signature.LENGTH));
    }
    ArrayNode keys = json.put("vote", transaction.isSimpleVote()).putArray("accounts");
    history.tables().resolve(transaction, accounts);
    for (int i = 0; i < accounts.count(); i++) {
      keys.add(Base58.encode(accounts.packed(), i * Pubkey.LENGTH, Pubkey.LENGTH));
    }
    if (!accounts.isComplete()) {
      json.put("unresolved", true);
    }
  }

  @Override
  public void voided(long slot, int beforeIndex) {
    send(audience(slot), "taken_back", about(slot).put("before_shred", beforeIndex), -1);
  }

  @Override
  public void finished(long slot, Optional<Hash> blockId) {
    complete(audience(slot), slot);
  }

  /// Finality sets the id if the node has it, since a complete block may still be replaced.
  private void complete(List<SseConnection> audience, long slot) {
    var older = history.live().open().headMap(slot);
    long resumeSlot = older.isEmpty() ? slot + 1 : older.firstKey();
    send(
        audience,
        "slot",
        about(slot).put("status", "complete"),
        history.finalizedSlot() < 0 ? resumeSlot : -1);
  }

  @Override
  public void abandoned(long slot) {
    send(audience(slot), "taken_back", about(slot), -1);
  }

  @Override
  public void gap(ChainEntry.Gap gap) {
    audience(gap.lastSlot()).forEach(each -> missing(each, gap));
  }

  @Override
  public void finalized(long slot, Hash blockId) {
    send(audience(slot), "slot", about(slot).put("status", "final"), slot + 1);
  }

  @Override
  public void finalized(SseConnection connection, StreamBlock block) {
    send(List.of(connection), "slot", about(block.slot()).put("status", "final"), block.slot() + 1);
  }

  @Override
  public boolean hasRoom(SseConnection connection) {
    return connection.hasRoom();
  }

  @Override
  public boolean needsTables(SseConnection connection) {
    return false;
  }

  @Override
  public void block(List<SseConnection> audience, StreamBlock block) {
    Stream.concat(block.batches().stream(), block.earlyBatches().stream())
        .forEach(
            each ->
                batch(
                    audience,
                    block.slot(),
                    each.firstShred(),
                    each.lastShred(),
                    each.bytes(),
                    each.bytes().length));
    if (block.isComplete()) {
      complete(audience, block.slot());
    }
  }

  @Override
  public void retracted(SseConnection connection, long slot, String reason) {
    send(List.of(connection), "taken_back", about(slot), -1);
  }

  @Override
  public boolean missing(SseConnection connection, ChainEntry.Gap gap) {
    send(
        List.of(connection),
        "gap",
        GapJson.write(gap, JsonNodeFactory.instance.objectNode()),
        gap.lastSlot() + 1);
    return true;
  }

  @Override
  public void live(SseConnection connection, long firstSlot) {
    connection.liveFrom = firstSlot;
  }

  @Override
  public void failed(SseConnection connection, String reason) {
    SseConnection.send(List.of(connection), ": " + reason + "\n\n");
    connection.close();
  }

  private static ObjectNode about(long slot) {
    return JsonNodeFactory.instance.objectNode().put("slot", slot);
  }

  /// @param id negative for none
  private static void send(List<SseConnection> audience, String event, ObjectNode data, long id) {
    if (!audience.isEmpty()) {
      SseConnection.send(
          audience, "event: " + event + "\ndata: " + data + (id < 0 ? "" : "\nid: " + id) + "\n\n");
    }
  }
}
