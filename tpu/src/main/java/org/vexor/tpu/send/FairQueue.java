package org.vexor.tpu.send;

import java.net.InetAddress;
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
  /// An address is large if it has at least a third as many elements as the largest.
  private static final int LARGE_ADDRESS_DIVISOR = 3;

  /// How many of the longest flows of a grouping are searched for an element to displace.
  private static final int MAX_CANDIDATE_FLOWS = 16;

  private final Function<T, Origin> originOf;
  private final Grouping byFeePayer = new Grouping(Origin::feePayer);
  private final Grouping byConnection = new Grouping(Origin::connection);
  private final Grouping byAddress = new Grouping(FairQueue::addressOf);
  private final Grouping all = new Grouping(_ -> this);
  private final List<Grouping> turns = List.of(byFeePayer, byConnection, byAddress, all);

  /// The last two find a flood's fee payer within a connection or an address that it shares.
  private final List<Grouping> groupings =
      List.of(
          byFeePayer,
          byConnection,
          byAddress,
          all,
          new Grouping(origin -> origin),
          new Grouping(origin -> List.of(addressOf(origin), origin.feePayer())));

  /// The groupings of an element that has no connection.
  private final List<Grouping> localGroupings = List.of(byFeePayer, all);

  private long flowCount;
  private int turn;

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

    void update(T element, Origin origin, boolean isAdded) {
      Object key = keyOf.apply(origin);
      Flow<T> flow = flows.get(key);
      boolean isNew = flow == null;
      if (flow == null) {
        flow = new Flow<>(flowCount++, new LinkedHashSet<>());
        flows.put(key, flow);
      }
      // A single flow keeps its place whatever its length.
      boolean mayMove = isNew || flows.size() > 1;
      if (mayMove) {
        byLength.remove(flow);
      }
      boolean _ = isAdded ? flow.elements.add(element) : flow.elements.remove(element);
      if (flow.elements.isEmpty()) {
        flows.remove(key);
        byLength.remove(flow);
      } else if (mayMove) {
        byLength.add(flow);
      }
    }

    int lengthOf(Origin origin) {
      Flow<T> flow = flows.get(keyOf.apply(origin));
      return flow == null ? 0 : flow.elements.size();
    }

    /// The origin of an element of the flow that has more than half of the queue, if any.
    Optional<Origin> majority() {
      return Optional.ofNullable(byLength.isEmpty() ? null : byLength.last().elements)
          .filter(elements -> 2 * elements.size() > size())
          .map(elements -> originOf.apply(elements.getFirst()));
    }
  }

  public FairQueue(Function<T, Origin> originOf) {
    this.originOf = originOf;
  }

  public int size() {
    return all.byLength.isEmpty() ? 0 : all.byLength.first().elements.size();
  }

  public void add(T element) {
    update(element, true);
  }

  /// Removes an element if it is present.
  public void remove(T element) {
    update(element, false);
  }

  private void update(T element, boolean isAdded) {
    Origin origin = originOf.apply(element);
    for (Grouping grouping : origin.connection().isPresent() ? groupings : localGroupings) {
      grouping.update(element, origin, isAdded);
    }
  }

  private static Optional<InetAddress> addressOf(Origin origin) {
    return origin.connection().map(InetSocketAddress::getAddress);
  }

  /// Returns the element to serve, and passes the turn on. The queue must not be empty.
  T next() {
    Grouping grouping = turns.get(turn);
    turn = (turn + 1) % turns.size();
    return (grouping.flows.isEmpty() ? all : grouping).byLength.first().elements.getFirst();
  }

  /// Returns an element of the client that has most. It spares each client whose longest flow is
  /// shorter than that of `requester`. The queue must not be empty.
  ///
  /// @param pick selects an element of a flow, whose oldest is first
  T ofLargestClient(Origin requester, Function<SequencedSet<T>, T> pick) {
    int minLength = longestFlow(requester);
    return groupings.stream()
        .flatMap(
            grouping ->
                grouping.byLength.reversed().stream()
                    .limit(MAX_CANDIDATE_FLOWS)
                    .map(flow -> pick.apply(flow.elements))
                    .filter(element -> longestFlow(originOf.apply(element)) >= minLength)
                    .limit(1))
        .max(Comparator.comparingInt(element -> share(originOf.apply(element))))
        .orElseThrow();
  }

  private int longestFlow(Origin origin) {
    return Math.max(byAddress.lengthOf(origin), byFeePayer.lengthOf(origin));
  }

  /// Returns [#ofLargestClient] if that is another client, which has more.
  public Optional<T> toDisplaceFor(Origin origin, Function<SequencedSet<T>, T> pick) {
    if (size() == 0) {
      return Optional.empty();
    }
    T element = ofLargestClient(origin, pick);
    Origin largest = originOf.apply(element);
    boolean isSame =
        largest.feePayer().equals(origin.feePayer())
            && addressOf(largest).equals(addressOf(origin));

    return !isSame && share(largest) > share(origin) + 2 ? Optional.of(element) : Optional.empty();
  }

  /// Ranks a client by its fee payer and its connection. A flood may spread over both, so the large
  /// addresses rank higher. They all count alike, since each may be that of a load balancer.
  private int share(Origin origin) {
    int largestAddress = byAddress.flows.isEmpty() ? 0 : byAddress.byLength.last().elements.size();
    return byFeePayer.lengthOf(origin)
        + byConnection.lengthOf(origin)
        + (LARGE_ADDRESS_DIVISOR * byAddress.lengthOf(origin) >= largestAddress ? size() / 2 : 0);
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
