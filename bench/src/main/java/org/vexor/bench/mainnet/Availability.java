package org.vexor.bench.mainnet;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.turbine.block.Deshredder;
import org.vexor.turbine.shred.ShredView;

/// Derives the earliest time at which a receiver can have each transaction of a block.
public final class Availability {
  /// The time of a shred that was not sent.
  public static final long NEVER = Long.MAX_VALUE;

  private Availability() {}

  /// Returns when each transaction of the block became available. That takes the data shreds from
  /// the start of its batch to the end of its entry, and one that shows where the previous batch
  /// ends.
  ///
  /// @param sentNs when each shred was sent: the data and coding shreds of one FEC set after
  ///   another
  /// @param dataShreds supplies a data shred by its index; the transactions are of [TransactionMix]
  public static long[] ofTransactions(
      long[] sentNs, IntFunction<byte[]> dataShreds, int transactions) {
    long[] shredNs = dataShredsAvailableNs(sentNs);
    long[] transactionNs = new long[transactions];
    var shred = new ShredView();
    var batch = new Deshredder();
    NavigableMap<Integer, Long> prefixNsByLength = new TreeMap<>();
    long prefixNs = Long.MIN_VALUE;
    long endKnownNs = NEVER;
    for (int index = 0; index < shredNs.length; index++) {
      byte[] bytes = dataShreds.apply(index);
      var _ = shred.parse(bytes, 0, bytes.length);
      boolean _ = batch.add(bytes, 0);
      prefixNs = Math.max(prefixNs, shredNs[index]);
      prefixNsByLength.putIfAbsent(batch.length(), prefixNs);
      if (shred.isDataComplete() || shred.size() < shred.bodyEnd()) {
        endKnownNs = Math.min(endKnownNs, shredNs[index]);
      }
      if (shred.isDataComplete()) {
        assign(batch, prefixNsByLength, transactionNs);
        batch.clear();
        prefixNsByLength.clear();
        prefixNs = endKnownNs;
        endKnownNs = NEVER;
      }
    }
    return transactionNs;
  }

  /// A data shred is available once it is sent, or once its FEC set can be recovered.
  private static long[] dataShredsAvailableNs(long[] sentNs) {
    long[] availableNs = new long[sentNs.length / 2];
    for (int first = 0; first < sentNs.length; first += Block.SET_SHREDS) {
      long[] sorted = Arrays.stream(sentNs, first, first + Block.SET_SHREDS).sorted().toArray();
      for (int i = 0; i < Block.SET_DATA_SHREDS; i++) {
        availableNs[first / 2 + i] = Math.min(sentNs[first + i], sorted[Block.SET_DATA_SHREDS - 1]);
      }
    }
    return availableNs;
  }

  private static void assign(
      Deshredder batch, NavigableMap<Integer, Long> prefixNsByLength, long[] transactionNs) {
    var reader = new EntryBatchReader();
    var _ = reader.wrap(batch.bytes(), 0, batch.length());
    while (reader.nextEntry()) {
      int end = 0;
      while (reader.nextTransaction()) {
        int signature = reader.transaction().signatureOffset(0);
        end = ByteBuffer.wrap(batch.bytes()).getInt(signature + TransactionMix.INDEX_OFFSET) + 1;
      }
      if (end <= transactionNs.length) { // otherwise a parent change discards the entry
        long entryNs = prefixNsByLength.ceilingEntry(reader.consumedBytes()).getValue();
        Arrays.fill(transactionNs, end - reader.transactionCount(), end, entryNs);
      }
    }
  }
}
