package org.vexor.bench.mainnet;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.turbine.block.Deshredder;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Records when each shred was first sent to the node, by turbine or repair, and derives when each
/// transaction became available to it. Not thread-safe.
final class SentShreds {
  static final long NEVER = Long.MAX_VALUE;

  private final Map<Long, long[]> sentNsBySlot = new HashMap<>();
  private final ShredView shred = new ShredView();

  /// Records only the shreds of these blocks.
  SentShreds(Collection<Block> blocks) {
    for (Block block : blocks) {
      long[] sentNs = new long[block.sets() * Block.SET_SHREDS];
      Arrays.fill(sentNs, NEVER);
      sentNsBySlot.put(block.slot(), sentNs);
    }
  }

  /// Records a datagram if it is a shred.
  void add(ByteBuffer datagram, long nowNs) {
    if (shred.parseHeaders(MemorySegment.ofBuffer(datagram), 0, datagram.remaining())
            == ShredRefusal.NONE
        && sentNsBySlot.containsKey(shred.slot())) {
      long[] sentNs = Objects.requireNonNull(sentNsBySlot.get(shred.slot()));
      int position = 2 * shred.fecSetIndex() + shred.leafIndex();
      sentNs[position] = Math.min(sentNs[position], nowNs);
    }
  }

  /// Returns when each transaction of the block became available. That takes the data shreds from
  /// the start of its batch to the end of its entry, and one that shows where the previous batch
  /// ends.
  long[] availableNs(Block block) {
    long[] shredNs = dataShredsAvailableNs(block);
    long[] transactionNs = new long[block.transactions()];
    var batch = new Deshredder();
    NavigableMap<Integer, Long> prefixNsByLength = new TreeMap<>();
    long prefixNs = Long.MIN_VALUE;
    long endKnownNs = NEVER;
    byte[] bytes = new byte[ShredLayout.DATA_SHRED_BYTES];
    for (int index = 0; index < shredNs.length; index++) {
      block.dataShred(index).get(bytes);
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
  private long[] dataShredsAvailableNs(Block block) {
    long[] sentNs = Objects.requireNonNull(sentNsBySlot.get(block.slot()));
    long[] availableNs = new long[block.dataShreds()];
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
