package org.vexor.node.stream;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.vexor.node.http.EventSource;
import org.vexor.node.http.HttpCall;
import org.vexor.node.http.HttpPort;
import org.vexor.node.http.HttpSite;
import org.vexor.node.http.SocketClient;
import org.vexor.node.json.GapJson;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.entries.EntryListener;
import org.vexor.turbine.store.ChainEntry;

/// Transactions and slots as server-sent events at `/entries`, for browsers and scripts: an event
/// for each batch, with JSON. Who reads slowly is cut off.
public final class EntryEvents implements EntryListener, EventSource, AutoCloseable {
  /// Each may have many megabytes waiting.
  private static final int MOST_READERS = 16;

  private final List<SocketClient> readers = new CopyOnWriteArrayList<>();
  private final EntryBatchReader batch = new EntryBatchReader();
  private final KnownTables tables;
  private final HttpPort port;

  /// Starts to listen for readers.
  ///
  /// @throws IOException when the address cannot be bound
  public EntryEvents(InetSocketAddress address, KnownTables tables) throws IOException {
    this.tables = tables;
    port = HttpPort.start(new HttpSite().events("/entries", this), address);
  }

  /// Where it listens.
  public InetSocketAddress address() {
    return port.address();
  }

  @Override
  public void joined(HttpCall call, SocketClient reader) {
    readers.add(reader);
    if (readers.size() > MOST_READERS) {
      reader.close();
    }
  }

  @Override
  public void left(SocketClient reader) {
    readers.remove(reader);
  }

  int subscribers() {
    return readers.size();
  }

  @Override
  public void entries(long slot, int firstIndex, int lastIndex, byte[] bytes, int length) {
    if (readers.isEmpty()) {
      return;
    }
    ObjectNode told = about(slot).put("first_shred", firstIndex).put("last_shred", lastIndex);
    ArrayNode transactions = told.putArray("transactions");
    var _ = batch.wrap(bytes, 0, length);
    while (batch.nextEntry()) {
      while (batch.nextTransaction()) {
        add(transactions.addObject(), batch.transaction());
      }
    }
    tell("entries", told);
  }

  private void add(ObjectNode told, TransactionView transaction) {
    if (transaction.signatureCount() > 0) {
      told.put(
          "signature",
          Signature.of(transaction.bytes(), transaction.signatureOffset(0)).toString());
    }
    told.put("vote", transaction.isSimpleVote());
    ArrayNode accounts = told.putArray("accounts");
    tables.accounts(transaction).forEach(account -> accounts.add(account.toString()));
  }

  @Override
  public void voided(long slot, int beforeIndex) {
    tell("taken_back", about(slot).put("before_shred", beforeIndex));
  }

  @Override
  public void finished(long slot, Optional<Hash> blockId) {
    tell("slot", about(slot).put("status", "complete"));
  }

  @Override
  public void finalized(long slot, Hash blockId) {
    tell("slot", about(slot).put("status", "final"));
  }

  @Override
  public void abandoned(long slot) {
    tell("taken_back", about(slot));
  }

  @Override
  public void gap(ChainEntry.Gap gap) {
    tell("gap", GapJson.write(gap, JsonNodeFactory.instance.objectNode()));
  }

  private static ObjectNode about(long slot) {
    return JsonNodeFactory.instance.objectNode().put("slot", slot);
  }

  private void tell(String event, ObjectNode data) {
    if (!readers.isEmpty()) {
      String text = "event: " + event + "\ndata: " + data + "\n\n";
      readers.forEach(reader -> reader.send(text));
    }
  }

  /// Ends all connections.
  @Override
  public void close() {
    port.close();
  }
}
