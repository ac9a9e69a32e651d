package org.vexor.tpu.send;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.vexor.solana.Pubkey;

/// A FIFO queue for each fee payer, served in round-robin order. The fee payer stands for the
/// client, because clients can share an address and open any number of connections. Not
/// thread-safe.
public final class FairQueue<T> {
  private final Function<T, Pubkey> feePayerOf;

  /// The flows that have elements, with the next one to serve first.
  private final SequencedMap<Pubkey, Flow<T>> flows = new LinkedHashMap<>();

  /// The same flows by length, and then by age. A flow is removed while its length changes.
  private final NavigableSet<Flow<T>> byLength =
      new TreeSet<>(
          Comparator.<Flow<T>>comparingInt(flow -> flow.elements.size())
              .thenComparingLong(Flow::number));

  private long flowCount;
  private int size;

  private record Flow<T>(long number, SequencedSet<T> elements) {}

  public FairQueue(Function<T, Pubkey> feePayerOf) {
    this.feePayerOf = feePayerOf;
  }

  public int size() {
    return size;
  }

  public void add(T element) {
    Flow<T> flow =
        flows.computeIfAbsent(
            feePayerOf.apply(element), _ -> new Flow<>(flowCount++, new LinkedHashSet<>()));
    byLength.remove(flow);
    size += flow.elements.add(element) ? 1 : 0;
    byLength.add(flow);
  }

  /// Removes an element if it is present, and moves its fee payer to the end of the round.
  public void remove(T element) {
    Pubkey feePayer = feePayerOf.apply(element);
    Flow<T> flow = flows.remove(feePayer);
    if (flow != null) {
      byLength.remove(flow);
      size -= flow.elements.remove(element) ? 1 : 0;
      if (!flow.elements.isEmpty()) {
        byLength.add(flow);
        flows.put(feePayer, flow);
      }
    }
  }

  /// The oldest element of the fee payer whose turn it is. The queue must not be empty.
  public T next() {
    return flows.firstEntry().getValue().elements.getFirst();
  }

  /// A view of the elements of the fee payer that has most, oldest first. The queue must not be
  /// empty.
  public SequencedSet<T> longest() {
    return byLength.last().elements;
  }

  /// Returns [#longest] if it has at least two elements more than `feePayer` has.
  public Optional<SequencedSet<T>> longerThanShareOf(Pubkey feePayer) {
    Flow<T> own = flows.get(feePayer);
    return size > 0 && longest().size() > (own == null ? 0 : own.elements.size()) + 1
        ? Optional.of(longest())
        : Optional.empty();
  }

  /// Returns each fee payer's oldest elements, up to the first that does not match.
  public List<T> oldest(Predicate<T> matches) {
    return flows.values().stream()
        .flatMap(flow -> flow.elements.stream().takeWhile(matches))
        .toList();
  }
}
