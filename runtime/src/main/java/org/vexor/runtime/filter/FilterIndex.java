package org.vexor.runtime.filter;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.vexor.runtime.table.TransactionAccounts;
import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.TransactionView;

/// An index that finds the filters that a transaction may match, with one hash lookup for each of
/// its accounts and one for its signature. The indexed values, of type `T`, each have one
/// [TransactionFilter]. A key is an account address or a signature.
///
/// Thread-safe. Readers take no lock and the table is never resized, so that adding a large
/// subscription does not pause the stream. An entry of the table stores the hash of its key instead
/// of the key, and so takes 24 bytes, a quarter of what a map entry and its key would take.
public final class FilterIndex<T> {
  private static final int BUCKET_BITS = 20;

  /// The number of shared keys, such as programs and mints, that one transaction is assumed to
  /// have.
  private static final int SHARED_KEYS_PER_TRANSACTION = 8;

  private static final VarHandle LITTLE_ENDIAN_INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private static final class Entry<T> {
    final int hash;
    final T value;
    volatile @Nullable Entry<T> next;

    Entry(int hash, T value, @Nullable Entry<T> next) {
      this.hash = hash;
      this.value = value;
      this.next = next;
    }
  }

  /// The multipliers of the hash function. They are random, so that clients cannot choose colliding
  /// keys.
  private final long[] multipliers =
      new SecureRandom().longs(Pubkey.LENGTH / Integer.BYTES).toArray();

  /// The hash table; null until the first filter is added.
  private volatile @Nullable AtomicReferenceArray<@Nullable Entry<T>> buckets;

  /// Adds the values whose filters can be indexed, and ignores the others.
  ///
  /// @param checkCost is called before anything is added, and may throw. Its argument is the number
  ///   of filters that a transaction with the most shared keys is tested against, including those
  ///   that cannot be indexed. Filters that share no key count as one.
  /// @return a task that removes the added values from the index
  public Runnable add(
      List<T> values, Function<T, TransactionFilter> filterOf, IntConsumer checkCost) {
    List<T> indexed = values.stream().filter(value -> filterOf.apply(value).isIndexable()).toList();
    // Count how many filters list each account. Only filters with required accounts are counted,
    // because only they have a choice of keys.
    Map<Integer, Integer> filterCountByHash = new HashMap<>();
    for (T value : indexed) {
      TransactionFilter filter = filterOf.apply(value);
      if (filter.required.size() > 0) {
        IntStream.concat(hashes(filter.include), hashes(filter.required))
            .forEach(hash -> filterCountByHash.merge(hash, 1, Integer::sum));
      }
    }
    Function<T, IntStream> hashesOf =
        value -> indexHashes(filterOf.apply(value), filterCountByHash);
    int[] sortedHashes = indexed.stream().flatMapToInt(hashesOf).sorted().toArray();
    checkCost.accept(
        values.size() - indexed.size() + Math.min(indexed.size(), 1 + overlap(sortedHashes)));
    indexed.forEach(value -> hashesOf.apply(value).forEach(hash -> link(hash, value)));
    int[] usedBuckets =
        IntStream.of(sortedHashes).map(FilterIndex::bucket).sorted().distinct().toArray();
    Set<T> addedValues = new HashSet<>(indexed);
    return () -> IntStream.of(usedBuckets).forEach(bucket -> unlink(bucket, addedValues));
  }

  /// Counts the repetitions of the [#SHARED_KEYS_PER_TRANSACTION] most frequent hashes.
  private static int overlap(int[] sortedHashes) {
    int[] largest = new int[SHARED_KEYS_PER_TRANSACTION];
    int repetitions = 0;
    for (int i = 1; i <= sortedHashes.length; i++) {
      if (i < sortedHashes.length && sortedHashes[i] == sortedHashes[i - 1]) {
        repetitions++;
      } else if (repetitions > 0) {
        largest[0] = Math.max(largest[0], repetitions);
        Arrays.sort(largest);
        repetitions = 0;
      }
    }
    return IntStream.of(largest).sum();
  }

  /// Returns the hashes of the keys under which a filter is indexed: its signature, its signers,
  /// one of its required accounts, all of its included accounts, or its programs. Every matching
  /// transaction has at least one of these keys. If the filter has required accounts, the keys that
  /// the fewest filters share are chosen, such as a wallet rather than a program.
  private IntStream indexHashes(TransactionFilter filter, Map<Integer, Integer> filterCountByHash) {
    if (filter.signature.isPresent()) {
      return IntStream.of(hash(filter.signature.get().bytes(), 0));
    }
    if (filter.conditions.signers().size() > 0) {
      return hashes(filter.conditions.signers());
    }
    if (!filter.selectsAccounts()) {
      return filter.conditions.instructions().stream()
          .mapToInt(instruction -> hash(instruction.program().bytes(), 0))
          .distinct();
    }
    IntUnaryOperator filterCount = hash -> filterCountByHash.getOrDefault(hash, 0);
    int maxIncludeCount = hashes(filter.include).map(filterCount).max().orElse(Integer.MAX_VALUE);
    return hashes(filter.required)
        .boxed()
        .min(Comparator.comparingInt(filterCount::applyAsInt))
        .filter(hash -> filterCount.applyAsInt(hash) < maxIncludeCount)
        .map(IntStream::of)
        .orElseGet(() -> hashes(filter.include));
  }

  private synchronized void link(int hash, T value) {
    var table = buckets;
    if (table == null) {
      table = new AtomicReferenceArray<>(1 << BUCKET_BITS);
      buckets = table;
    }
    table.set(bucket(hash), new Entry<>(hash, value, table.get(bucket(hash))));
  }

  private synchronized void unlink(int bucket, Set<T> values) {
    var table = Objects.requireNonNull(buckets);
    Entry<T> previous = null;
    for (Entry<T> entry = table.get(bucket); entry != null; entry = entry.next) {
      if (!values.contains(entry.value)) {
        previous = entry;
      } else if (previous == null) {
        table.set(bucket, entry.next);
      } else {
        previous.next = entry.next;
      }
    }
  }

  /// Passes to `visitor` every indexed value whose filter matches the transaction, possibly more
  /// than once. It may also pass values whose filters do not match.
  public void candidates(
      TransactionView transaction, TransactionAccounts accounts, Consumer<T> visitor) {
    if (transaction.signatureCount() > 0) {
      visit(transaction.bytes(), transaction.signatureOffset(0), visitor);
    }
    for (int i = 0; i < accounts.count(); i++) {
      visit(accounts.packed(), i * Pubkey.LENGTH, visitor);
    }
  }

  private void visit(byte[] key, int offset, Consumer<T> visitor) {
    var table = buckets;
    if (table != null) {
      int hash = hash(key, offset);
      for (Entry<T> entry = table.get(bucket(hash)); entry != null; entry = entry.next) {
        if (entry.hash == hash) {
          visitor.accept(entry.value);
        }
      }
    }
  }

  private IntStream hashes(KeySet keys) {
    return IntStream.range(0, keys.size()).map(i -> hash(keys.packed(), i * Pubkey.LENGTH));
  }

  /// Returns the multiply-shift hash of the 32 bytes at `offset`, which are an account address or
  /// the first half of a signature.
  private int hash(byte[] key, int offset) {
    long sum = 0;
    for (int i = 0; i < multipliers.length; i++) {
      sum += multipliers[i] * (int) LITTLE_ENDIAN_INT.get(key, offset + i * Integer.BYTES);
    }
    return (int) (sum >>> Integer.SIZE);
  }

  private static int bucket(int hash) {
    return hash >>> (Integer.SIZE - BUCKET_BITS);
  }
}
