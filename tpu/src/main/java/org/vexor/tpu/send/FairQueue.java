package org.vexor.tpu.send;

import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/// A queue that serves the client with the fewest elements first. No single key identifies a
/// client: one may use many fee payers or connections, and many may share a load balancer. So the
/// elements are grouped into FIFO flows by fee payer, by connection and by address, and these
/// groupings take turns. A client passes a flood if any of them tells the two apart. Every fourth
/// turn goes to the oldest element, so that a steady sender cannot starve a batch. Not thread-safe.
public final class FairQueue<T> {
  private final Function<T, Origin> originOf;
  private final Grouping byFeePayer = new Grouping(Origin::feePayer);
  private final Grouping byConnection = new Grouping(Origin::connection);
  private final Grouping byAddress =
      new Grouping(origin -> origin.connection().map(InetSocketAddress::getAddress));
  private final List<Grouping> groupings =
      List.of(byFeePayer, byConnection, byAddress, new Grouping(_ -> this));

  private long flowCount;
  private int turn;
  private int size;

  private record Flow<T>(long number, SequencedSet<T> elements) {}

  private final class Grouping {
    private final Function<Origin, Object> keyOf;
    private final Map<Object, Flow<T>> flows = new LinkedHashMap<>();

    /// The same flows by length, and then by age. A flow is removed while its length changes.
    private final NavigableSet<Flow<T>> byLength =
        new TreeSet<>(
            Comparator.<Flow<T>>comparingInt(flow -> flow.elements.size())
                .thenComparingLong(Flow::number));

    Grouping(Function<Origin, Object> keyOf) {
      this.keyOf = keyOf;
    }

    /// Adds or removes an element, and returns whether that has changed the flow.
    boolean update(T element, boolean isAdded) {
      Object key = keyOf.apply(originOf.apply(element));
      Flow<T> flow =
          flows.computeIfAbsent(key, _ -> new Flow<>(flowCount++, new LinkedHashSet<>()));
      byLength.remove(flow);
      boolean hasChanged = isAdded ? flow.elements.add(element) : flow.elements.remove(element);
      if (flow.elements.isEmpty()) {
        flows.remove(key);
      } else {
        byLength.add(flow);
      }
      return hasChanged;
    }

    int lengthOf(Origin origin) {
      Flow<T> flow = flows.get(keyOf.apply(origin));
      return flow == null ? 0 : flow.elements.size();
    }

    /// The origin of an element of the flow that has more than half of the queue, if any.
    Optional<Origin> majority() {
      return Optional.of(byLength.last().elements)
          .filter(elements -> 2 * elements.size() > size)
          .map(elements -> originOf.apply(elements.getFirst()));
    }
  }

  public FairQueue(Function<T, Origin> originOf) {
    this.originOf = originOf;
  }

  public int size() {
    return size;
  }

  public void add(T element) {
    size += update(element, true) ? 1 : 0;
  }

  /// Removes an element if it is present.
  public void remove(T element) {
    size -= update(element, false) ? 1 : 0;
  }

  private boolean update(T element, boolean isAdded) {
    boolean hasChanged = false;
    for (Grouping grouping : groupings) {
      hasChanged = grouping.update(element, isAdded);
    }
    return hasChanged;
  }

  /// Returns the element to serve, and passes the turn on. The queue must not be empty.
  T next() {
    T next = groupings.get(turn).byLength.first().elements.getFirst();
    turn = (turn + 1) % groupings.size();
    return next;
  }

  /// Returns an element of the client that has most. The queue must not be empty.
  ///
  /// @param pick selects an element of a flow, whose oldest is first
  T ofLargestClient(Function<SequencedSet<T>, T> pick) {
    return groupings.stream()
        .map(grouping -> pick.apply(grouping.byLength.last().elements))
        .max(Comparator.comparingLong(element -> share(originOf.apply(element))))
        .orElseThrow();
  }

  /// Returns [#ofLargestClient] if that is another client, which has more. One that has less in
  /// both its fee payer's and its connection's flow may be one of many behind a proxy, and stays.
  public Optional<T> toDisplaceFor(Origin origin, Function<SequencedSet<T>, T> pick) {
    if (size == 0) {
      return Optional.empty();
    }
    T element = ofLargestClient(pick);
    Origin largest = originOf.apply(element);
    boolean isSame =
        largest.feePayer().equals(origin.feePayer())
            && byAddress.keyOf.apply(largest).equals(byAddress.keyOf.apply(origin));
    boolean isSmaller =
        byFeePayer.lengthOf(largest) < byFeePayer.lengthOf(origin)
            && byConnection.lengthOf(largest) < byConnection.lengthOf(origin);
    return !isSame && !isSmaller && share(largest) > share(origin) + 1
        ? Optional.of(element)
        : Optional.empty();
  }

  /// Ranks clients by their longest flow, since a flood may spread over the other keys, and then by
  /// all their flows.
  private long share(Origin origin) {
    long longest = Math.max(byAddress.lengthOf(origin), byFeePayer.lengthOf(origin));
    return (longest << Integer.SIZE)
        + groupings.stream().mapToInt(grouping -> grouping.lengthOf(origin)).sum();
  }

  /// Names the fee payer, or else the address, that has more than half of the elements. The queue
  /// must not be empty.
  Optional<String> mainClient() {
    return byFeePayer
        .majority()
        .map(origin -> "the fee payer " + origin.feePayer())
        .or(
            () ->
                byAddress
                    .majority()
                    .flatMap(Origin::connection)
                    .map(connection -> "the address " + connection.getHostString()));
  }

  /// Returns each fee payer's oldest elements, up to the first that does not match.
  List<T> oldest(Predicate<T> matches) {
    return byFeePayer.flows.values().stream()
        .flatMap(flow -> flow.elements.stream().takeWhile(matches))
        .toList();
  }
}
