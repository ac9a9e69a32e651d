package org.vexor.serve.stream.sse;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.vexor.runtime.table.LookupTableResolver;
import org.vexor.runtime.table.TransactionAccounts;
import org.vexor.serve.json.GapJson;
import org.vexor.solana.Base58;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.entries.StreamEvent;

/// Formats entry batches and slot statuses as server-sent events with JSON data. Some events have
/// an ID, which is the slot from which a client should resume after that event. Not thread-safe.
final class SseEvents {
  static final long NO_ID = -1;

  /// The ID of a `reset` event, with which a client reconnects at the next live event. After an
  /// empty ID, an `EventSource` would return to the `from_slot` of its URL.
  static final String LIVE_ID = "live";

  private final LookupTableResolver tables;
  private final EntryBatchReader reader = new EntryBatchReader();
  private final TransactionAccounts accounts = new TransactionAccounts();

  SseEvents(LookupTableResolver tables) {
    this.tables = tables;
  }

  /// Formats one event; returns an empty string for an event that is not sent.
  ///
  /// @param completeId the event ID of a `complete` status, or [#NO_ID]
  String render(StreamEvent event, long completeId) {
    ObjectNode data = JsonNodeFactory.instance.objectNode().put("slot", event.slot());
    return switch (event) {
      case StreamEvent.Batch batch -> formatEvent("entries", writeJson(batch, data), NO_ID);
      case StreamEvent.ParentUpdated update ->
          formatEvent("taken_back", data.put("before_shred", update.firstShred()), NO_ID);
      case StreamEvent.Dead dead ->
          formatEvent("taken_back", data.put("reason", dead.reason()), NO_ID);
      case StreamEvent.Completed _ ->
          formatEvent("slot", data.put("status", "complete"), completeId);
      case StreamEvent.Finalized _ ->
          formatEvent("slot", data.put("status", "final"), event.slot() + 1);
      case StreamEvent.Gap(var gap, boolean isInOrder) ->
          formatEvent(
              "gap", GapJson.write(gap, data.removeAll()), isInOrder ? event.slot() + 1 : NO_ID);
      case StreamEvent.Started _, StreamEvent.Evicted _ -> "";
    };
  }

  /// Formats the `reset` event.
  static String reset(String reason) {
    ObjectNode data = JsonNodeFactory.instance.objectNode().put("reason", reason);
    return "event: reset\ndata: " + data + "\nid: " + LIVE_ID + "\n\n";
  }

  private ObjectNode writeJson(StreamEvent.Batch batch, ObjectNode json) {
    json.put("first_shred", batch.firstShred()).put("last_shred", batch.lastShred());
    ArrayNode transactions = json.putArray("transactions");
    var _ = reader.wrap(batch.bytes(), 0, batch.bytes().length);
    while (reader.nextEntry()) {
      while (reader.nextTransaction()) {
        writeJson(reader.transaction(), batch.slot(), transactions.addObject());
      }
    }
    return json;
  }

  private void writeJson(TransactionView transaction, long slot, ObjectNode json) {
    if (transaction.signatureCount() > 0) {
      json.put(
          "signature",
          Base58.encode(transaction.bytes(), transaction.signatureOffset(0), Signature.LENGTH));
    }
    ArrayNode keys = json.put("vote", transaction.isSimpleVote()).putArray("accounts");
    tables.resolve(transaction, slot, false, accounts);
    for (int i = 0; i < accounts.count(); i++) {
      keys.add(Base58.encode(accounts.packed(), i * Pubkey.LENGTH, Pubkey.LENGTH));
    }
    if (!accounts.isComplete()) {
      json.put("unresolved", true);
    }
  }

  private static String formatEvent(String event, ObjectNode data, long id) {
    return "event: " + event + "\ndata: " + data + (id == NO_ID ? "" : "\nid: " + id) + "\n\n";
  }
}
