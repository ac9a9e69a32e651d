package org.vexor.gossip.pull;

import java.util.ArrayList;
import java.util.List;
import org.vexor.gossip.filter.Bloom;
import org.vexor.gossip.filter.CrdsFilter;
import org.vexor.gossip.message.MessageReader;
import org.vexor.gossip.table.CrdsTable;
import org.vexor.solana.random.ChaCha;
import org.vexor.solana.random.Uniform;

/// Builds the filters of a pull round, for a random eighth of the table's partitions. Sizes follow
/// agave gossip/src/crds_gossip_pull.rs.
public final class PullFilters {
  /// A table with fewer values is partitioned as if it had this many, because peers ignore a filter
  /// with too few mask bits.
  private static final int MINIMUM_ITEMS = 65_536;

  private static final int PARTS_PER_ROUND_DIVISOR = 8;
  private static final int MAXIMUM_PARTS_PER_ROUND = 1024;

  /// The size of a pull request without the requester's contact info and the Bloom filter's bits.
  /// In order: message tag, key count, space for 8 keys (3 are used), option tag, word count, bit
  /// length, set bit count, mask, and mask bit count.
  private static final int OVERHEAD_BYTES = 4 + 8 + 8 * 8 + 1 + 8 + 8 + 8 + 8 + 4;

  private final CrdsTable table;
  private final ChaCha random;

  public PullFilters(CrdsTable table, ChaCha random) {
    this.table = table;
    this.random = random;
  }

  /// Returns the filters of one round.
  ///
  /// @param callerBytes the serialized size of the contact info sent with each filter
  public List<CrdsFilter> round(int callerBytes) {
    int bits = 8 * (MessageReader.MAXIMUM_BYTES - OVERHEAD_BYTES - callerBytes);
    int itemsPerFilter = CrdsFilter.maximumItems(bits);
    int itemCount = Math.max(MINIMUM_ITEMS, table.size() + table.droppedCount());
    int maskBits = CrdsFilter.maskBits(itemCount, itemsPerFilter);
    int partitionCount = 1 << maskBits;
    int filterCount =
        Math.min(
            MAXIMUM_PARTS_PER_ROUND,
            (partitionCount + PARTS_PER_ROUND_DIVISOR - 1) / PARTS_PER_ROUND_DIVISOR);
    var byPartition = new CrdsFilter[partitionCount];
    var filters = new ArrayList<CrdsFilter>(filterCount);
    while (filters.size() < filterCount) {
      int partition = (int) Uniform.single(random, partitionCount);
      if (byPartition[partition] == null) {
        Bloom bloom = Bloom.random(itemsPerFilter, CrdsFilter.FALSE_RATE, bits, random);
        byPartition[partition] = CrdsFilter.of(bloom, partition, maskBits);
        filters.add(byPartition[partition]);
      }
    }
    fill(filters, byPartition, maskBits);
    return filters;
  }

  /// Adds the hashes of stored and of recently dropped values to the filter of their partition.
  private void fill(List<CrdsFilter> filters, CrdsFilter[] byPartition, int maskBits) {
    for (CrdsFilter filter : filters) {
      table.forEachMatchingMask(
          filter.mask(), maskBits, entry -> filter.bloom().add(entry.value().hash()));
    }
    table.forEachDropped(
        (prefix, hash) -> {
          CrdsFilter filter =
              byPartition[maskBits == 0 ? 0 : (int) (prefix >>> (Long.SIZE - maskBits))];
          if (filter != null) {
            filter.bloom().add(hash);
          }
        });
  }
}
