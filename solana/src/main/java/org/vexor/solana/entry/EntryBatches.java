package org.vexor.solana.entry;

import java.util.ArrayList;
import java.util.List;
import org.vexor.solana.Hash;
import org.vexor.solana.codec.WireWriter;
import org.vexor.solana.transaction.Transaction;

/// Converts between serialized batches and lists of [Entry], for block producers and tests.
/// High-volume readers should use [EntryBatchReader].
public final class EntryBatches {
  private EntryBatches() {}

  /// Serializes a batch, without padding.
  ///
  /// @throws IllegalArgumentException if the list is empty, since that encodes a block marker
  public static byte[] serialize(List<Entry> entries) {
    if (entries.isEmpty()) {
      throw new IllegalArgumentException(
          "an entry batch must not be empty: it would be parsed as a block marker");
    }
    int length = EntryBatchReader.COUNT_BYTES;
    for (Entry entry : entries) {
      length += EntryBatchReader.ENTRY_HEADER_BYTES;
      for (Transaction transaction : entry.transactions()) {
        length += transaction.lengthBytes();
      }
    }
    WireWriter writer = new WireWriter(new byte[length]).vecLength(entries.size());
    for (Entry entry : entries) {
      writer.u64(entry.numHashes()).bytes(entry.hash().bytes());
      writer.vecLength(entry.transactions().size());
      entry.transactions().forEach(transaction -> transaction.write(writer));
    }
    return writer.toByteArray();
  }

  /// Copies the reader's remaining entries. On malformed input it stops early; see
  /// [EntryBatchReader#refusal].
  public static List<Entry> copy(EntryBatchReader reader) {
    List<Entry> entries = new ArrayList<>();
    while (reader.nextEntry()) {
      long numHashes = reader.numHashes();
      Hash hash = Hash.of(reader.bytes(), reader.hashOffset());
      List<Transaction> transactions = new ArrayList<>();
      while (reader.nextTransaction()) {
        transactions.add(Transaction.of(reader.transaction()));
      }
      if (reader.refusal() == EntryRefusal.NONE) {
        entries.add(new Entry(numHashes, hash, transactions));
      }
    }
    return entries;
  }
}
